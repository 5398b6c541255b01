package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plaintext is restricted to loopback unless explicitly allowed. */
final class PlaintextCheckTest {

  @TempDir Path root;

  private StoreConfig config(String members) {
    return StoreConfig.of("test", "n1", Member.parseAll(members), root.resolve("n1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"n1=127.0.0.1:7101", "n1=localhost:7101,n2=127.9.9.9:7101", "n1=[::1]:7101"})
  void plaintextOnLoopbackIsAllowed(String members) {
    assertThat(PlaintextCheck.of(config(members))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1=10.0.0.1:7101", "n1=[2001:db8::1]:7101", "n1=0.0.0.0:7101"})
  void plaintextOnANonLoopbackAddressIsRejected(String members) {
    assertThat(PlaintextCheck.of(config(members)))
        .hasValueSatisfying(why ->
            assertThat(why)
                .startsWith("node n1 would listen without TLS on ")
                .contains("leasehold.tls.key", "leasehold.insecure-network"));
  }

  @Test
  void plaintextToARemoteMemberIsRejected() {
    assertThat(PlaintextCheck.of(config("n1=127.0.0.1:7101,n2=10.0.0.2:7101")))
        .hasValueSatisfying(why ->
            assertThat(why)
                .startsWith(
                    "node n1 would connect without TLS to n2 at 10.0.0.2:7101, which is not a loopback address: "));
  }

  @Test
  void plaintextOnTheWildcardAddressIsRejected() {
    assertThat(PlaintextCheck.of(config("n1=127.0.0.1:7101").withBindHost("0.0.0.0"))).isPresent();
  }

  @Test
  void tlsOrInsecureNetworkAllowsAnyAddress() {
    StoreConfig open = config("n1=10.0.0.1:7101,n2=10.0.0.2:7101");
    TlsFiles files = new TlsFiles(Path.of("key"), Path.of("certificate"), Path.of("trusted"));

    assertThat(PlaintextCheck.of(open.withInsecureNetwork())).isEmpty();
    assertThat(PlaintextCheck.of(open.withTls(files))).isEmpty();
  }

  @Test
  void rejectedStartReportsTheCauseAndCreatesNoDirectory() {
    StoreConfig config = config("n1=127.0.0.1:7101").withBindHost("0.0.0.0");

    assertThatExceptionOfType(StoreStartException.class)
        .isThrownBy(() -> StoreNode.start(config))
        .withMessageContaining("would listen without TLS on 0.0.0.0");
    assertThat(config.folder()).doesNotExist();
  }
}
