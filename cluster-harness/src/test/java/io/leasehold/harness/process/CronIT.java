package io.leasehold.harness.process;

import static io.leasehold.harness.TestPrograms.leasehold;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.chaos.Shims;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three hosts with the same crontab line, and three members. Each host's clock is a second behind
 * the previous one's, so its {@code run} starts a second later. With a C compiler, the processes
 * also read such clocks.
 */
@Isolated
@EnabledOnOs(OS.LINUX)
final class CronIT {

  private static final int HOSTS = 3;
  private static final int TICKS = 10;
  private static final int TICK_OF_THE_KILL = 5;
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(2);

  /** Exceeds the clocks' difference by enough for an election and a slow start of a JVM. */
  private static final String AT_LEAST = "--at-least=12s";

  @TempDir Path directory;
  @AutoClose private final Processes hosts = new Processes(WAIT_LIMIT);
  private String seeds;
  private Shims shims;

  @Test
  void shortJobRunsOncePerTickAcrossALeadersKillOnlyWithAtLeast() throws Exception {
    shims = Shims.compile(directory);
    try (LocalCluster cluster = LocalCluster.of(directory, 3).withClientPorts().start()) {
      seeds = cluster.seeds();

      // The control starts each host after the previous one's exit, as on a fast machine.
      for (int secondsBehind = 0; secondsBehind < HOSTS; secondsBehind++) {
        hosts.start("control", crontabLine(0, secondsBehind)).awaitExit();
      }
      assertThat(runsIn(0)).as("runs without the option").hasSize(HOSTS);

      for (int tick = 1; tick <= TICKS; tick++) {
        String leader = cluster.leader();
        var exits = startTick(tick);
        if (tick == TICK_OF_THE_KILL) {
          await().atMost(WAIT_LIMIT).until(() -> Files.exists(log(TICK_OF_THE_KILL)));
          cluster.kill(leader);
          // A host whose request was in flight may report the outage.
          assertThat(exitCodes(exits)).contains(0).isSubsetOf(0, 75);
        } else {
          assertThat(exitCodes(exits)).as("exit codes in tick %s", tick).containsOnly(0);
          assertThat(output(tick)).isEmptyFile();
        }
        assertThat(runsIn(tick)).as("runs in tick %s", tick).hasSize(1);
      }
    }
  }

  private List<CompletableFuture<Integer>> startTick(int tick) throws IOException {
    List<CompletableFuture<Integer>> exits = new ArrayList<>();
    for (int secondsBehind = 0; secondsBehind < HOSTS; secondsBehind++) {
      String host = "host" + secondsBehind;
      Program run = crontabLine(tick, secondsBehind, AT_LEAST);
      exits.add(
          CompletableFuture.supplyAsync(
                  () -> hosts.start(host, run),
                  CompletableFuture.delayedExecutor(secondsBehind, SECONDS))
              .thenCompose(ChildProcess::onExit));
    }
    return exits;
  }

  private Program crontabLine(int tick, int secondsBehind, String... options) throws IOException {
    Path clock = Files.createDirectories(directory.resolve("behind-" + secondsBehind));
    Files.writeString(clock.resolve("wall"), -secondsBehind + "\n");
    return leasehold("run", "--cluster=local", "--connect=" + seeds, "--lease=report")
        .arguments("--conflict-exit-code=0", List.of(options))
        .arguments("--", "sh", "-c", "echo $LEASEHOLD_FENCING_TOKEN >> \"$0\"", log(tick))
        .jar(Path.of(Program.CLASS_PATH)) // because run needs the jar's manifest
        .options(NodePlan.SMALL_JVM)
        .under(shims.prefix(clock, 1))
        // A cold JVM's first request can exceed the default timeout.
        .variables(Map.of("LEASEHOLD_REQUEST_TIMEOUT", "30s"))
        .logTo(output(tick));
  }

  private static List<Integer> exitCodes(List<CompletableFuture<Integer>> exits) {
    await().atMost(WAIT_LIMIT).until(() -> exits.stream().allMatch(CompletableFuture::isDone));
    return exits.stream().map(CompletableFuture::join).toList();
  }

  private List<String> runsIn(int tick) throws IOException {
    return Files.readAllLines(log(tick));
  }

  private Path log(int tick) {
    return directory.resolve("runs-" + tick);
  }

  private Path output(int tick) {
    return directory.resolve("output-" + tick);
  }
}
