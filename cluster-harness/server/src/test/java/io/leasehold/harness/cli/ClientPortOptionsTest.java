package io.leasehold.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.ClientPortConfig;
import io.leasehold.store.TlsIdentity;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class ClientPortOptionsTest {

  @Test
  void everyFlagReachesItsSetting() {
    ClientPortOptions options = new ClientPortOptions();
    CommandLine parser = new CommandLine(options);
    CommandText.register(parser);

    parser.parseArgs(
        "--client-port=7201",
        "--client-bind-host=::1",
        "--client-advertised-address=lb.example:443",
        "--client-identity=dns:{id}.example",
        "--client-revokers=ops, admin",
        "--client-max-connections=5",
        "--client-max-sessions=6",
        "--client-max-leases=7");

    assertThat(options.config())
        .isEqualTo(
            new ClientPortConfig(
                7201,
                Optional.of("::1"),
                Optional.of("lb.example:443"),
                Optional.of(TlsIdentity.parse("dns:{id}.example")),
                Set.of("ops", "admin"),
                5,
                6,
                7));
  }
}
