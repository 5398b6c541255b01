package io.leasehold.server.cli;

import static io.leasehold.harness.Waiting.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.server.client.Responses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The online commands while members fail. */
final class ConnectFailureIT {
  @Test
  void commandsReportAnOutageAndReplaceAMemberThatLostItsDisk(@TempDir Path root) {
    try (EmbeddedCluster cluster = new EmbeddedCluster(root)) {
      Map<String, String> ops = cluster.environment("ops");
      Lease lease = cluster.node("n2").lease(LeaseSettings.of("job", "a", Duration.ofMinutes(5)));
      assertThat(Responses.await(lease.acquire())).isTrue();

      try (Watching watch =
          new Watching(
              "--connect=" + cluster.clientAddress("n1"),
              "--cluster=shop",
              "--tls-key=" + EmbeddedCluster.pem("app"),
              "--tls-trusted=" + EmbeddedCluster.pem("ca"))) {
        watch.awaitOutput("\"job\" is held by a on n2");
        cluster.stop("n1");
        watch.awaitOutput("may have missed events", "\"job\" is held by a on n2");
        Responses.await(lease.release());
        watch.awaitOutput("\"job\" released by a");
      }

      Run degraded = Run.in(ops, "status");
      assertThat(degraded.code()).isZero();
      assertThat(degraded.out())
          .containsPattern("n1 +- +UNREACHABLE")
          .contains("degraded", "\nn1: ");
      assertThat(Run.in(ops, "compare").err()).contains("member n1 cannot be compared");

      cluster.startEmpty("n1");
      Run added = Run.in(ops, "members", "add", "n1=" + cluster.member("n1").address());
      assertThat(added.out()).as(added.err()).startsWith("n1 is now a member.").hasLineCount(5);

      Run removed =
          Run.in(ops, "members", "remove", "n3", "--connect=" + cluster.clientAddress("n3"));
      assertThat(removed.out())
          .as(removed.err())
          .startsWith("n3 is no longer a member.")
          .hasLineCount(4);

      cluster.stop("n3");
      cluster.stop("n2");
      eventually(() -> {
        Run down = Run.in(ops, "status");
        assertThat(down.code()).isEqualTo(1);
        assertThat(down.out()).contains("is not serving", "NOT_SERVING", "UNREACHABLE");
      });
    }
  }
}
