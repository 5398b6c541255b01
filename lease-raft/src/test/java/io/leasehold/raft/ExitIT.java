package io.leasehold.raft;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.lock.LeaseScope;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonTask;
import io.leasehold.store.ChildJvm;
import io.leasehold.time.VirtualTime;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the JVM's exit must not wait, or not any longer. {@link SigtermIT} has the opposite. */
final class ExitIT {

  @TempDir private Path directory;

  /** Each of these has a grace of an hour, which would exceed the limit of the child JVM. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "idle",
        "on virtual time",
        "timed out",
        "sleeping",
        "waiting",
        "lost",
        "zero grace"
      })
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
        .contains("started: false, leases: []", "billing does not start");
  }

  @Test
  void cancellationActionThatBlocksStopsNeitherTheExitNorOtherTasks() throws Exception {
    assertThat(new ChildJvm(directory).run(Exiting.class, "exits when cancelled"))
        .contains("the other task has stopped");
  }

  @ParameterizedTest
  @ValueSource(strings = {"task", "aborted task", "cancellation action"})
  void closeAbandonsTheCallerOfExitAndReleasesNothing(String caller) throws Exception {
    assertThat(new ChildJvm(directory).run(CallsExit.class, caller))
        .contains("held after the close: true");
  }

  @Test
  void leaderKeepsItsLeaseUntilTheApplicationsHookClosesIt() throws Exception {
    assertThat(new ChildJvm(directory).run(Exiting.class, "leader"))
        .contains("held while draining: true", "held after the close: false");
  }

  @Test
  void providerStaysOpenForOtherHooks() throws Exception {
    assertThat(new ChildJvm(directory).run(Exiting.class, "provider stays open"))
        .contains("acquired: true");
  }

  @Test
  void tasksThatAreLeftToTheApplicationServeItsHook() throws Exception {
    assertThat(new ChildJvm(directory).properties("log.level=INFO").run(DrainsInAHook.class))
        .contains(
            "stopOnJvmShutdown(false)",
            "alive while draining: 3",
            "scope is stopping: false",
            "ended by the close: 3");
  }

  /** The end of an ordinary singleton shows that our hook has run. */
  static final class DrainsInAHook {
    public static void main(String[] args) {
      LeaseProvider leases = InMemoryLeases.create();
      List<SingletonContext> running = new CopyOnWriteArrayList<>();
      AtomicInteger ended = new AtomicInteger();
      SingletonTask task =
          context -> {
            running.add(context);
            context.sleep(ofHours(1));
            ended.incrementAndGet();
          };
      singleton(leases).stopOnJvmShutdown(false).start(task);
      Partitions.builder(leases, LeaseSettings.of("orders", "a", ofSeconds(30)), 2)
          .stopOnJvmShutdown(false)
          .start(task::run);
      Singleton ordinary =
          Singleton.builder(leases, LeaseSettings.of("ordinary", "a", ofSeconds(30)))
              .start(context -> context.sleep(ofHours(1)));
      ConditionFactory soon = await().pollInSameThread().atMost(ofMinutes(1));
      soon.until(() -> running.size() == 3 && ordinary.fencingToken().isPresent());
      Runnable drain =
          () -> {
            soon.until(() -> ordinary.state() == Singleton.State.RELEASING);
            long alive = running.stream().filter(SingletonContext::checkAlive).count();
            System.out.println("alive while draining: " + alive);
            var _ =
                LeaseScope.tryAcquire(
                    leases,
                    "request",
                    ofSeconds(30),
                    scope -> System.out.println("scope is stopping: " + scope.isStopping()));
            leases.close();
            System.out.println("ended by the close: " + ended);
          };
      Runtime.getRuntime().addShutdownHook(new Thread(drain));
    }
  }

  @Test
  void idleJobsAddFewThreadsWhichEndWithTheLastJob() throws Exception {
    assertThat(new ChildJvm(directory).run(IdleJobs.class)).contains("ended");
  }

  static final class IdleJobs {
    public static void main(String[] args) {
      ThreadMXBean threads = ManagementFactory.getThreadMXBean();
      LeaseProvider leases = InMemoryLeases.create();
      int before = threads.getThreadCount();
      List<Singleton> jobs =
          IntStream.range(0, 2_000)
              .mapToObj(tenant ->
                  Singleton.builder(leases, LeaseSettings.of("job-" + tenant, "a", ofSeconds(30)))
                      .every(ofHours(1))
                      .clock(() -> Instant.EPOCH)
                      .start(_ -> {}))
              .toList();
      ConditionFactory soon = await().pollInSameThread().atMost(ofMinutes(1));
      soon.until(() -> jobs.stream().allMatch(job -> job.statistics().finishedRuns() == 1));
      soon.until(threads::getThreadCount, count -> count <= before + 10);

      leases.close();
      soon.until(threads::getThreadCount, count -> count <= before);
      System.out.println("ended");
    }
  }

  /**
   * A close that waited for the caller would take the TTL of an hour. The task's other threads may
   * still be using the second lease.
   */
  static final class CallsExit {
    public static void main(String[] args) {
      InMemoryCluster cluster = InMemoryCluster.inRealTime();
      LeaseProvider leases = cluster.node("a");
      LeaseInspector other = cluster.node("b").inspector();
      Lease account = leases.lease(LeaseSettings.of("account", "a", ofHours(1)));
      account.releaseOnClose();
      account.acquire().toCompletableFuture().join();
      Runnable close =
          () -> {
            leases.close();
            boolean held = other.find("account").toCompletableFuture().join().isPresent();
            System.out.println("held after the close: " + held);
          };
      Runtime.getRuntime().addShutdownHook(new Thread(close));
      CompletableFuture<Void> started = new CompletableFuture<>();
      Singleton.builder(leases, LeaseSettings.of("billing", "a", ofHours(1)))
          .shutdownGrace(ofSeconds(1))
          .start(context -> {
            if (args[0].equals("cancellation action")) {
              context.onCancel(() -> System.exit(0));
              var _ = other.revoke("billing", context.fencingToken(), "test");
              context.sleep(ofHours(1));
              return;
            }
            if (args[0].equals("aborted task")) {
              started.complete(null);
              var _ = Futures.awaitUninterruptibly(new CompletableFuture<>(), ofSeconds(3));
            }
            System.exit(0);
          });
      started.join();
    }
  }

  private static Singleton.Builder singleton(LeaseProvider leases) {
    return Singleton.builder(leases, LeaseSettings.of("billing", "a", ofSeconds(30)));
  }

  private static Singleton.Builder job(LeaseProvider leases) {
    return singleton(leases).every(ofHours(1)).clock(() -> Instant.EPOCH);
  }

  static final class Exiting {
    private final LeaseProvider leases = InMemoryLeases.create();
    private final CompletableFuture<SingletonContext> started = new CompletableFuture<>();
    private final Singleton.Builder job = job(leases).shutdownGrace(ofHours(1));
    private final Singleton.Builder task = singleton(leases).shutdownGrace(ofHours(1));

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
        case "sleeping" ->
            task.start(context -> {
              started.complete(context);
              context.sleep(ofHours(1));
            });
        case "waiting" -> {
          leases
              .lease(LeaseSettings.of("billing", "b", ofHours(1)))
              .acquire()
              .toCompletableFuture()
              .join();
          task.start(this::hang);
          return;
        }
        case "lost" -> {
          task.start(this::hang);
          var _ = leases.inspector().revoke("billing", started.join().fencingToken(), "test");
          await().atMost(ofMinutes(1)).until(started.join()::isCancelled);
        }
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
        case "zero grace" -> task.shutdownGrace(Duration.ZERO).start(this::hang);
        case "exits when cancelled" -> {
          Singleton.builder(leases, LeaseSettings.of("exits", "a", ofHours(1)))
              .shutdownGrace(ofSeconds(1))
              .startAsync(context -> {
                context.onCancel(() -> System.exit(1));
                return new CompletableFuture<>();
              });
          task.start(context -> {
            started.complete(context);
            context.sleep(ofHours(1));
            System.out.println("the other task has stopped");
          });
        }
        case "leader" -> {
          Singleton leader =
              task.start(context -> {
                started.complete(context);
                context.sleep(ofHours(1));
              });
          Runtime.getRuntime().addShutdownHook(new Thread(() -> drainAndClose(leader)));
        }
        case "provider stays open" ->
            task.start(context -> {
              started.complete(context);
              context.sleep(ofHours(1));
              Lease other = leases.lease(LeaseSettings.of("other", "a", ofHours(1)));
              System.out.println("acquired: " + other.acquire().toCompletableFuture().join());
            });
        case "outlasts its grace" -> job.shutdownGrace(ofSeconds(1)).start(this::hang);
        default -> {
          Runtime.getRuntime().addShutdownHook(new Thread(this::startDuringTheExit));
          return;
        }
      }
      started.join();
    }

    private void drainAndClose(Singleton leader) {
      await()
          .pollInSameThread()
          .atMost(ofMinutes(1))
          .until(() ->
              leader.state() == Singleton.State.RELEASING
                  || leader.state() == Singleton.State.CLOSED);
      System.out.println("held while draining: " + isHeld());
      leader.close();
      System.out.println("held after the close: " + isHeld());
    }

    private boolean isHeld() {
      return leases.inspector().find("billing").toCompletableFuture().join().isPresent();
    }

    private void hang(SingletonContext context) {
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
