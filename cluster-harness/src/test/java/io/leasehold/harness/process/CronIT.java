package io.leasehold.harness.process;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.chaos.Shims;
import io.leasehold.server.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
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
  private final List<String> addresses = new ArrayList<>();
  private final List<Process> started = new CopyOnWriteArrayList<>();
  private Shims shims;

  @AfterEach
  void killProcesses() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  void shortJobRunsOncePerTickAcrossALeadersKillOnlyWithAtLeast() throws Exception {
    shims = Shims.compile(directory);
    try (LocalCluster cluster =
        LocalCluster.of(LocalCluster.plan(directory, 3, NodePlan.SMALL_JVM))) {
      for (String id : cluster.ids()) {
        int port = FreePorts.find(1).getFirst();
        cluster.setFlags(id, "--client-port=" + port);
        addresses.add("127.0.0.1:" + port);
      }
      cluster.startAll();

      // The control starts each host after the previous one's exit, as on a fast machine.
      for (int secondsBehind = 0; secondsBehind < HOSTS; secondsBehind++) {
        exitCodes(List.of(start(crontabLine(0, secondsBehind)).onExit()));
      }
      assertThat(runsIn(0)).as("runs without the option").hasSize(HOSTS);

      for (int tick = 1; tick <= TICKS; tick++) {
        String leader = cluster.leader();
        var hosts = startTick(tick);
        if (tick == TICK_OF_THE_KILL) {
          await().atMost(WAIT_LIMIT).until(() -> Files.exists(log(TICK_OF_THE_KILL)));
          cluster.kill(leader);
          // A host whose request was in flight may report the outage.
          assertThat(exitCodes(hosts)).contains(0).isSubsetOf(0, 75);
        } else {
          assertThat(exitCodes(hosts)).as("exit codes in tick %s", tick).containsOnly(0);
          assertThat(output(tick)).isEmptyFile();
        }
        assertThat(runsIn(tick)).as("runs in tick %s", tick).hasSize(1);
      }
    }
  }

  private List<CompletableFuture<Process>> startTick(int tick) throws IOException {
    List<CompletableFuture<Process>> exits = new ArrayList<>();
    for (int secondsBehind = 0; secondsBehind < HOSTS; secondsBehind++) {
      ProcessBuilder run = crontabLine(tick, secondsBehind, AT_LEAST);
      exits.add(
          CompletableFuture.supplyAsync(
                  () -> start(run), CompletableFuture.delayedExecutor(secondsBehind, SECONDS))
              .thenCompose(Process::onExit));
    }
    return exits;
  }

  private ProcessBuilder crontabLine(int tick, int secondsBehind, String... options)
      throws IOException {
    List<String> command = Program.command(NodePlan.SMALL_JVM, Main.class);
    // Replace "-cp JAR CLASS" with "-jar JAR", because run needs the jar's manifest.
    command.removeLast();
    command.set(command.size() - 2, "-jar");
    command.addAll(List.of("run", "--cluster=local", "--connect=" + String.join(",", addresses)));
    command.addAll(List.of("--lease=report", "--conflict-exit-code=0"));
    command.addAll(List.of(options));
    command.addAll(List.of("--", "sh", "-c", "echo $LEASEHOLD_FENCING_TOKEN >> \"$0\""));
    command.add(log(tick).toString());
    Path clock = Files.createDirectories(directory.resolve("behind-" + secondsBehind));
    Files.writeString(clock.resolve("wall"), -secondsBehind + "\n");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output(tick).toFile()));
    builder.environment().putAll(shims.environment(clock, 1));
    // A cold JVM's first request can exceed the default timeout.
    builder.environment().put("LEASEHOLD_REQUEST_TIMEOUT", "30s");
    // The JVM would print a notice about these variables.
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
    return builder;
  }

  private Process start(ProcessBuilder builder) {
    try {
      Process process = builder.start();
      started.add(process);
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Integer> exitCodes(List<CompletableFuture<Process>> hosts) {
    await().atMost(WAIT_LIMIT).until(() -> hosts.stream().allMatch(CompletableFuture::isDone));
    return hosts.stream().map(host -> host.join().exitValue()).toList();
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
