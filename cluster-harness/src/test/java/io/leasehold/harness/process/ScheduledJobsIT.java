package io.leasehold.harness.process;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.chaos.Shims;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.Main;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three hosts, each with a {@link PeriodicInstance} and an hourly crontab line. Each host's wall
 * clock is a second behind the previous one's. The test sets all of them forward to each tick, so
 * that its faults fall between ticks on any machine.
 */
@Isolated
@EnabledOnOs(OS.LINUX)
final class ScheduledJobsIT {

  private static final List<Integer> HOSTS = List.of(0, 1, 2);
  private static final Duration LIMIT = ofMinutes(2);

  @TempDir Path directory;
  private final List<Integer> ports = FreePorts.find(6);
  private final String seeds =
      "127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s".formatted(ports.get(3), ports.get(4), ports.get(5));
  private final Map<Integer, Process> instances = new HashMap<>();
  private final List<Process> started = new CopyOnWriteArrayList<>();
  private Shims shims;

  @AfterEach
  void killProcesses() {
    started.forEach(ScheduledJobsIT::kill);
  }

  @Test
  void bothFormsRunEachTickOnceThroughRestartsKillsAndAFullStop() throws Exception {
    shims = Shims.compile(directory);
    assumeTrue(!shims.environment(directory, 1).isEmpty(), "shifting clocks needs a C compiler");
    Path java = Files.createFile(directory.resolve("java"));
    Instant zero = Instant.now().truncatedTo(ChronoUnit.HOURS);
    setClocks(zero.plus(ofMinutes(40)));
    HOSTS.forEach(this::boot);
    List<String> expected = new ArrayList<>();
    int holder = 0;

    for (int tick = 1; tick <= 20; tick++) {
      switch (tick) {
        case 3, 4, 5 -> restart(List.of(tick - 3));
        case 8 -> kill(instances.get(holder));
        case 12 -> kill(instances.get(leader()));
        case 10, 14 ->
            HOSTS.stream().filter(it -> !instances.get(it).isAlive()).forEach(this::boot);
        case 17 -> restart(HOSTS);
        default -> {}
      }
      Instant time = zero.plus(ofHours(tick));
      expected.add(time.toString());
      setClocks(time);
      for (var exit : HOSTS.stream().map(host -> cron(host, time)).toList()) {
        assertThat(exit).succeedsWithin(LIMIT).extracting(Process::exitValue).isEqualTo(0);
      }
      await().atMost(LIMIT).until(() -> Files.readString(java).contains(time.toString()));

      assertThat(Files.readAllLines(directory.resolve("cron"))).isEqualTo(expected);
      List<String> lines = Files.readAllLines(java);
      assertThat(lines).map(line -> line.split(" ")[0]).isEqualTo(expected);
      holder = Integer.parseInt(lines.get(tick - 1).split(" n")[1]);
    }
  }

  private void setClocks(Instant first) throws IOException {
    long shift = first.getEpochSecond() - Instant.now().getEpochSecond();
    for (int host : HOSTS) {
      Path next = Files.writeString(directory.resolve("next"), (shift - host) + "\n");
      Files.move(
          next,
          Files.createDirectories(home(host)).resolve("wall"),
          StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private Path home(int host) {
    return directory.resolve("n" + host);
  }

  private int leader() {
    ClusterAdmin admin = ClusterAdmin.connect(RemoteLeasesConfig.of("shop", seeds));
    Optional<String> leader =
        await()
            .atMost(LIMIT)
            .until(() -> admin.status().toCompletableFuture().join().leader(), Optional::isPresent);
    return Integer.parseInt(leader.orElseThrow().substring(1));
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
  }

  private void restart(List<Integer> hosts) {
    hosts.forEach(host -> instances.get(host).destroy());
    hosts.forEach(host -> assertThat(instances.get(host).onExit()).succeedsWithin(LIMIT));
    hosts.forEach(this::boot);
  }

  private void boot(int host) {
    List<String> command = Program.command(NodePlan.SMALL_JVM, PeriodicInstance.class);
    int classPath = command.size() - 2;
    command.set(classPath, command.get(classPath) + File.pathSeparator + "target/test-classes");
    command.add(directory.resolve("java").toString());
    Map<String, String> settings =
        Map.of(
            "LEASEHOLD_ID", "n" + host,
            "LEASEHOLD_MEMBERS",
                "n0=127.0.0.1:%s,n1=127.0.0.1:%s,n2=127.0.0.1:%s"
                    .formatted(ports.get(0), ports.get(1), ports.get(2)),
            "LEASEHOLD_DIR", home(host).resolve("data").toString(),
            "LEASEHOLD_CLIENT_PORT", ports.get(3 + host).toString(),
            "LEASEHOLD_CLIENT_ADMINS", "*");
    instances.put(host, start(host, command, settings, home(host).resolve("log")));
  }

  /** Starts {@code run} when the host's clock reaches the tick. Any other output fails the test. */
  private CompletableFuture<Process> cron(int host, Instant tick) {
    List<String> command = Program.command(NodePlan.SMALL_JVM, Main.class);
    // Replace "-cp JAR CLASS" with "-jar JAR", because run needs the jar's manifest.
    command.removeLast();
    command.set(command.size() - 2, "-jar");
    command.addAll(
        List.of(
            "run",
            "--lease=cron",
            "--once-per=1m",
            "--conflict-exit-code=0",
            "echo",
            tick.toString()));
    return CompletableFuture.supplyAsync(
            () ->
                start(host, command, Map.of("LEASEHOLD_CONNECT", seeds), directory.resolve("cron")),
            CompletableFuture.delayedExecutor(host, SECONDS))
        .thenCompose(Process::onExit);
  }

  private Process start(int host, List<String> command, Map<String, String> settings, Path output) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    // The JVM would print a notice about these variables.
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
    builder.environment().putAll(shims.environment(home(host), 1));
    builder.environment().putAll(settings);
    builder.environment().put("LEASEHOLD_CLUSTER", "shop");
    try {
      Process process = builder.start();
      started.add(process);
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
