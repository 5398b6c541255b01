package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.raft.RaftLeases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the lines on standard output and error with the logger levels from the manual. {@code
 * -Ddown.seconds=60} keeps the member down for the full minute.
 */
final class QuietLoggingIT {

  private static final List<String> IDS = List.of("n1", "n2", "n3");

  @Test
  void documentedLevelsKeepANodeQuiet(@TempDir Path root) throws Exception {
    List<String> output =
        Scenario.runInChild(
            ClusterLifecycle.class,
            root,
            "-Dlogback.configurationFile=" + configuration(root),
            "-Ddown.seconds=" + Long.getLong("down.seconds", 5));

    for (String id : IDS) {
      assertThat(of(id, between(output, "START", "DOWN"))).hasSizeBetween(1, 15);
      assertThat(of(id, between(output, "DOWN", "BACK"))).hasSizeLessThanOrEqualTo(5);
    }
    assertThat(between(output, "DOWN", "BACK"))
        .anyMatch(line -> line.matches("INFO .*n3 is shutting down"));
    // The last node to close has lost its quorum. If it is the leader, it correctly reports that.
    assertThat(between(output, "CLOSE", "END"))
        .filteredOn(line -> !line.endsWith("node n3 lost contact with the majority and steps down"))
        .isNotEmpty()
        .allMatch(line -> line.startsWith("INFO "));
  }

  private static Path configuration(Path root) throws IOException {
    String levels =
        Files.readAllLines(Path.of("../docs/monitoring.md")).stream()
            .filter(line -> line.strip().startsWith("<logger "))
            .collect(Collectors.joining());
    return Files.writeString(
        root.resolve("logback.xml"),
        """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%level %logger %msg%n</pattern></encoder>
          </appender>
          <root level="INFO"><appender-ref ref="out"/></root>
        """
            + levels
            + "</configuration>");
  }

  /**
   * Returns the lines between two markers, without the JDK's warnings and the pause reports that a
   * busy machine causes.
   */
  private static List<String> between(List<String> output, String from, String to) {
    return output.subList(output.indexOf(from) + 1, output.indexOf(to)).stream()
        .filter(line -> !line.startsWith("WARNING: ") && !line.contains(".members.PauseDetector "))
        .toList();
  }

  /** Returns the log lines of one node. A line that names no node counts for every node. */
  private static List<String> of(String id, List<String> lines) {
    return lines.stream()
        .filter(line -> line.contains("node " + id) || !line.contains("node n"))
        .toList();
  }

  static final class ClusterLifecycle implements Scenario {

    @Override
    public void run(Path root) {
      mark("START");
      List<RaftLeases> nodes = Nodes.cluster(root, IDS.toArray(String[]::new));
      RaftLeases leader = nodes.get(0);
      Nodes.makeLeader(leader);

      mark("DOWN");
      nodes.get(2).close();
      Duration down = Duration.ofSeconds(Long.getLong("down.seconds"));
      Nodes.await("n3 has been down for " + down)
          .pollDelay(down)
          .atMost(down.plusMinutes(1))
          .until(() -> Nodes.health(leader).serves());

      mark("BACK");
      RaftLeases back = Nodes.start(root, "n3", leader.status().members());
      Nodes.awaitServing(back);

      mark("CLOSE");
      leader.close();
      nodes.get(1).close();
      back.close();
      mark("END");
    }

    private static void mark(String phase) {
      LogQueue.SHARED.flush();
      System.out.println(phase);
    }
  }
}
