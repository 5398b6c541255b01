package io.leasehold.raft;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.store.ChildJvm;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the JVM's exit waits for a job's tick. */
final class JobExitIT {

  private static final Path STEPS = Path.of("steps");

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"provider with a hook", "provider without a hook"})
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no SIGTERM")
  void tickFinishesAfterSigtermByDefault(String provider) throws Exception {
    Path steps = directory.resolve(STEPS);
    Process child =
        new ChildJvm(directory).start(directory.resolve("log"), Billing.class.getName(), provider);
    try {
      await().atMost(ofMinutes(2)).until(() -> Files.exists(steps));
      child.destroy();
      assertThat(child.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      child.destroyForcibly().waitFor();
    }

    assertThat(steps).hasContent("123456");
  }

  /** Each of these has a grace of an hour, which would exceed the limit of the child JVM. */
  @ParameterizedTest
  @ValueSource(strings = {"idle", "on virtual time", "timed out"})
  void exitDoesNotWait(String job) throws Exception {
    assertThat(new ChildJvm(directory).run(Exiting.class, job)).contains("exiting");
  }

  @Test
  void exitCancelsTheTickAfterItsGraceWithAWarning() throws Exception {
    assertThat(new ChildJvm(directory).run(Exiting.class, "outlasts its grace"))
        .contains("cancelled its tick", "shutdownGrace of 1 s");
  }

  @Test
  void tickThatIsDueDuringTheExitIsLeftToAnotherInstance() throws Exception {
    assertThat(new ChildJvm(directory).run(Exiting.class, "due during the exit"))
        .contains("started: false, leases: []");
  }

  private static Singleton.Builder singleton(LeaseProvider leases) {
    return Singleton.builder(leases, LeaseSettings.of("billing", "a", ofSeconds(30)));
  }

  private static Singleton.Builder job(LeaseProvider leases) {
    return singleton(leases).every(ofHours(1)).clock(() -> Instant.EPOCH);
  }

  static final class Billing {
    public static void main(String[] args) throws Exception {
      LeaseProvider leases =
          args[0].equals("provider with a hook")
              ? RaftLeases.startSingleNode(Path.of("data"))
              : InMemoryLeases.create();
      job(leases).start(Billing::bill);
      new CountDownLatch(1).await();
    }

    private static void bill(SingletonContext context) throws IOException {
      for (int step = 1; step <= 6; step++) {
        await().dontCatchUncaughtExceptions().during(ofMillis(500)).until(context::checkAlive);
        Files.writeString(STEPS, "" + step, CREATE, APPEND);
      }
    }
  }

  static final class Exiting {
    private final LeaseProvider leases = InMemoryLeases.create();
    private final CompletableFuture<SingletonContext> started = new CompletableFuture<>();
    private final Singleton.Builder job = job(leases).shutdownGrace(ofHours(1));

    public static void main(String[] args) {
      new Exiting().prepare(args[0]);
      System.out.println("exiting");
    }

    private void prepare(String kind) {
      switch (kind) {
        case "idle" -> {
          Singleton idle = job.start(started::complete);
          await().atMost(ofMinutes(1)).until(() -> idle.statistics().finishedRuns() == 1);
        }
        case "asynchronous" ->
            job.startAsync(context -> {
              started.complete(context);
              return new CompletableFuture<>();
            });
        case "on virtual time" -> {
          VirtualTime time = new VirtualTime();
          job(InMemoryCluster.onVirtualTime(time).node("a"))
              .timer(time)
              .shutdownGrace(ofHours(1))
              .start(this::hang);
          time.runDue();
        }
        case "timed out" -> {
          job.timeout(ofSeconds(1)).start(this::hang);
          await().atMost(ofMinutes(1)).until(started.join()::isCancelled);
        }
        case "no schedule" -> singleton(leases).shutdownGrace(ofHours(1)).start(this::hang);
        case "outlasts its grace" -> job.shutdownGrace(ofSeconds(1)).start(this::hang);
        default -> {
          Runtime.getRuntime().addShutdownHook(new Thread(this::startDuringTheExit));
          return;
        }
      }
      started.join();
    }

    private void hang(SingletonContext context) {
      context.onCancel(() -> {});
      started.complete(context);
      new CompletableFuture<>().join();
    }

    private void startDuringTheExit() {
      Singleton late = job.start(started::complete);
      await()
          .dontCatchUncaughtExceptions()
          .atMost(ofMinutes(1))
          .until(() -> started.isDone() || late.state() == Singleton.State.CLOSED);
      System.out.println(
          "started: %s, leases: %s"
              .formatted(started.isDone(), leases.inspector().list().toCompletableFuture().join()));
    }
  }
}
