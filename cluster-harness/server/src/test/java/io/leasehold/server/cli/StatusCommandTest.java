package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.NodeHealth;
import io.leasehold.server.http.HttpNodes;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StatusCommandTest {

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n2");

  @Test
  void servingNodePrintsItsStatusAndExits0() {
    Run run = Run.of("status", http);

    assertThat(run.code()).isZero();
    assertThat(run.out())
        .isEqualTo(
            """
            n2 is serving.
              role     FOLLOWER
              leader   n1
              term     3
              applied  42
              members  n1, n2
            """);
    assertThat(Run.onTerminal("status", http).out())
        .startsWith("\u001b[32mn2 is serving.\u001b[0m");
  }

  @Test
  void degradedNodePrintsItsWarningsAndExits0() {
    nodes.health.put("n2", NodeHealth.State.DEGRADED);
    String warning = "the disk is slow: check its latency; member n2 is unresponsive: restart it";

    Run run = Run.of("status", http);
    Run json = Run.of("status", http, "--json");

    assertThat(run.code()).isZero();
    assertThat(run.out())
        .startsWith("n2 is serving but degraded: " + warning + "\n  role     FOLLOWER\n");
    assertThat(Run.onTerminal("status", http).out())
        .startsWith("\u001b[33mn2 is serving but degraded: " + warning + "\u001b[0m");
    assertThat(json.out())
        .endsWith(",\"healthy\":true,\"state\":\"DEGRADED\",\"warning\":\"" + warning + "\"}\n");
  }

  @Test
  void failedNodePrintsTheReasonAndExits1() {
    nodes.setStatus("n2", Optional.empty(), Optional.of("the disk is full"));

    Run run = Run.of("status", http);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out())
        .startsWith("n2 is not serving: this node has stopped serving: the disk is full\n")
        .contains("leader   unknown");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void jsonFlagPrintsTheStatusOnOneLine() {
    Run healthy = Run.of("status", http, "--json");
    nodes.setStatus("n2", Optional.empty(), Optional.of("the disk is full"));
    Run failed = Run.of("status", http, "--json");

    assertThat(healthy.code()).isZero();
    assertThat(healthy.out())
        .startsWith("{\"node\":\"n2\",\"role\":\"FOLLOWER\",\"leader\":\"n1\",\"term\":3,")
        .endsWith(",\"healthy\":true,\"state\":\"READY\"}\n");
    assertThat(failed.code()).isEqualTo(1);
    assertThat(failed.out())
        .contains("\"healthy\":false,\"state\":\"NOT_SERVING\",\"reason\":\"")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 0, 1 voter",
    "2, 1, 0, 2 voters",
    "0, 0, 0, 0 (",
    "0, 1, 1, 0 (",
    "1, 2, 1, 1 voter",
    "-1, 0, 1, none"
  })
  void exitCodeComparesTheToleranceWithTheRequiredOne(
      int actual, int required, int code, String text) {
    nodes.tolerance = OptionalInt.of(actual);

    Run run = Run.of("status", http, "--require-tolerance=" + required);

    assertThat(run.code()).isEqualTo(code);
    assertThat(run.err()).hasLineCount(code);
    assertThat(run.out()).contains("Failure tolerance: " + text);
    assertThat(Run.of("status", http, "--json").out())
        .startsWith("{\"node\":\"n2\",")
        .endsWith(",\"failureTolerance\":" + actual + "}\n");
  }

  @Test
  void unknownToleranceMeetsNoRequirement() {
    Run run = Run.of("status", http, "--require-tolerance=0");

    assertThat(run.code()).isOne();
    assertThat(run.err()).contains("did not report the failure tolerance");
  }

  @Test
  void invalidToleranceArgumentsAreRejected() {
    assertThat(Run.of("status", http, "--require-tolerance=-1").code()).isEqualTo(2);
    assertThat(nodes.send("n2", "GET", "/status?tolerance=1", "").statusCode()).isEqualTo(400);
  }
}
