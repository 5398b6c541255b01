package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.HttpNodes;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RevokeCommandTest {

  private static final Duration TTL = Duration.ofSeconds(3);

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n1");

  @Test
  void revokePrintsTheTokenAndHolder() {
    NodeClient.await(nodes.client("n2").acquire("printer", "b", TTL, Duration.ZERO));

    Run run = Run.of("revoke", "printer", http, "--reason", "for a test");

    assertThat(run.code()).isZero();
    assertThat(run.out()).startsWith("Revoked \"printer\", token 1, from b on n2. ");
    assertThat(NodeClient.await(nodes.client("n2").find("printer", "b")).alive()).isFalse();
  }

  @Test
  void unsafeRevokeWarnsThatOnlyFencingProtects() {
    NodeClient.await(nodes.client("n2").acquire("printer", "b", TTL, Duration.ZERO));

    Run run = Run.of("revoke", "printer", http, "--unsafe-now");

    assertThat(run.out()).contains("free immediately", "only the fencing token");
  }

  @Test
  void revokeOfAFreeLeaseOrWithAWrongTokenFails() {
    Run free = Run.of("revoke", "printer", http);
    NodeClient.await(nodes.client("n2").acquire("printer", "b", TTL, Duration.ZERO));
    Run another = Run.of("revoke", "printer", http, "--token=99");

    assertThat(free.code()).isEqualTo(1);
    assertThat(free.err())
        .isEqualTo("leasehold revoke: \"printer\" is not held; nothing to revoke\n");
    assertThat(another.code()).isEqualTo(1);
    assertThat(another.err()).contains("\"printer\" is not held with token 99");
  }

  @Test
  void emptyFencingTokenSparesTheHolder() {
    NodeClient.await(nodes.client("n2").acquire("printer", "b", TTL, Duration.ZERO));

    assertThat(Run.of("revoke", "printer", http, "--token=").code()).isEqualTo(2);
    assertThat(Run.of("revoke", "printer", http, "--token", "").code()).isEqualTo(2);
    assertThat(Run.of("revoke", "printer", http, "--token").code()).isEqualTo(2);
    assertThat(NodeClient.await(nodes.client("n2").find("printer", "b")).alive()).isTrue();
  }

  @Test
  void bearerTokenGivenAsFencingTokenIsRejectedWithoutPrintingIt() {
    Run run = Run.of("revoke", "printer", http, "--token", "0123456789abcdef");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err())
        .contains("--fencing-token", "--token-file")
        .doesNotContain("0123456789abcdef", "long");
  }

  @Test
  void rejectedRevokePrintsTheNodesError() {
    Run run = Run.of("revoke", "x".repeat(600), http);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).startsWith("leasehold revoke: name must have at most 512 bytes");
  }

  @Test
  void jsonFlagPrintsTheResultAsJson() {
    NodeClient.await(nodes.client("n2").acquire("printer", "b", TTL, Duration.ZERO));

    assertThat(Run.of("revoke", "printer", http, "--json").out())
        .isEqualTo("{\"revoked\":true,\"fencingToken\":1}\n");
  }
}
