package io.leasehold.store.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import io.leasehold.store.tls.PlaintextCheck;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Validation of the client port's settings. */
final class ClientPortConfigTest {

  private final ClientPortConfig port = ClientPortConfig.of(7);

  @Test
  void invalidValuesAreNamed() {
    assertThatThrownBy(() -> ClientPortConfig.of(65_536)).hasMessageContaining("65536");
    assertThatThrownBy(() -> port.withMaxLeasesPerClient(0))
        .hasMessageContaining("maxLeasesPerClient");
    assertThatThrownBy(() -> port.withAdvertisedAddress("http://a:1"))
        .hasMessageContaining("write host:port");
    assertThatThrownBy(() -> port.withRevokers(Set.of("ops*"))).hasMessageContaining("ops*");
  }

  @Test
  void anAdvertisedAddressMayBePaddedOrIpv6() {
    assertThat(port.withAdvertisedAddress(" [::1]:8\n").advertisedAddress()).contains("[::1]:8");
  }

  @Test
  void plaintextBeyondLoopbackRequiresInsecureNetwork() {
    StoreConfig store =
        StoreConfig.of("test", "n1", Member.parseAll("n1=127.0.0.1:1"), Path.of("unused"))
            .withClientPort(port.withBindHost("0.0.0.0"));
    assertThat(PlaintextCheck.of(store).orElseThrow()).contains("serve clients without TLS");
    assertThat(PlaintextCheck.of(store.withInsecureNetwork())).isEmpty();
  }
}
