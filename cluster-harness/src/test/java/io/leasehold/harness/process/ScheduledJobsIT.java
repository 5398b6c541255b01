package io.leasehold.harness.process;

import static io.leasehold.harness.TestPrograms.leasehold;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.chaos.Shims;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.singleton.Jobs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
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
  @AutoClose private final Processes processes = new Processes(LIMIT);
  private Shims shims;

  @Test
  void bothFormsRunEachTickOnceThroughRestartsKillsAndAFullStop() throws Exception {
    shims = Shims.compile(directory);
    assumeTrue(shims.isAvailable(), "shifting clocks needs a C compiler");
    Path java = Files.createFile(directory.resolve("java"));
    Instant zero = Instant.now().truncatedTo(ChronoUnit.HOURS);
    setClocks(zero.plus(ofMinutes(40)));
    HOSTS.forEach(this::boot);
    awaitJobRecord();
    List<String> expected = new ArrayList<>();
    int holder = 0;

    for (int tick = 1; tick <= 20; tick++) {
      switch (tick) {
        case 3, 4, 5 -> restart(List.of(tick - 3));
        case 8 -> instance(holder).kill();
        case 12 -> instance(leader()).kill();
        case 10, 14 -> HOSTS.stream().filter(it -> !instance(it).isAlive()).forEach(this::boot);
        case 17 -> restart(HOSTS);
        default -> {}
      }
      Instant time = zero.plus(ofHours(tick));
      expected.add(time.toString());
      setClocks(time);
      for (var exit : HOSTS.stream().map(host -> cron(host, time)).toList()) {
        assertThat(exit).succeedsWithin(LIMIT).isEqualTo(0);
      }
      await().atMost(LIMIT).until(() -> Files.readString(java).contains(time.toString()));

      assertThat(Files.readAllLines(directory.resolve("cron"))).isEqualTo(expected);
      List<String> lines = Files.readAllLines(java);
      assertThat(lines).map(line -> line.split(" ")[0]).isEqualTo(expected);
      holder = Integer.parseInt(lines.get(tick - 1).split(" n")[1]);
    }
  }

  /** A new job owes no tick from before its start, so the clocks must not move until then. */
  private void awaitJobRecord() {
    try (RemoteLeases client = RemoteLeases.connect(RemoteLeasesConfig.of("shop", seeds))) {
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> !Jobs.of(client).list("java").toCompletableFuture().join().isEmpty());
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

  private void restart(List<Integer> hosts) {
    hosts.forEach(host -> instance(host).terminate());
    hosts.forEach(host -> instance(host).awaitExit());
    hosts.forEach(this::boot);
  }

  private ChildProcess instance(int host) {
    return processes.get("n" + host);
  }

  private void boot(int host) {
    Program instance =
        Program.java(PeriodicInstance.class, directory.resolve("java"))
            .classPath(Program.CLASS_PATH + File.pathSeparator + "target/test-classes");
    Map<String, String> settings =
        Map.of(
            "LEASEHOLD_ID", "n" + host,
            "LEASEHOLD_MEMBERS",
                "n0=127.0.0.1:%s,n1=127.0.0.1:%s,n2=127.0.0.1:%s"
                    .formatted(ports.get(0), ports.get(1), ports.get(2)),
            "LEASEHOLD_DIR", home(host).resolve("data").toString(),
            "LEASEHOLD_CLIENT_PORT", ports.get(3 + host).toString(),
            "LEASEHOLD_CLIENT_ADMINS", "*");
    start("n" + host, host, instance.variables(settings).logTo(home(host).resolve("log")));
  }

  /** Starts {@code run} when the host's clock reaches the tick. Any other output fails the test. */
  private CompletableFuture<Integer> cron(int host, Instant tick) {
    Program run =
        leasehold("run", "--lease=cron", "--once-per=1m", "--conflict-exit-code=0", "echo", tick)
            .jar(Path.of(Program.CLASS_PATH)) // because run needs the jar's manifest
            .variables(Map.of("LEASEHOLD_CONNECT", seeds))
            .logTo(directory.resolve("cron"));
    return CompletableFuture.supplyAsync(
            () -> start("cron" + host, host, run), CompletableFuture.delayedExecutor(host, SECONDS))
        .thenCompose(ChildProcess::onExit);
  }

  private ChildProcess start(String name, int host, Program program) {
    program.options(NodePlan.SMALL_JVM).under(shims.prefix(home(host), 1));
    return processes.start(name, program.variables(Map.of("LEASEHOLD_CLUSTER", "shop")));
  }
}
