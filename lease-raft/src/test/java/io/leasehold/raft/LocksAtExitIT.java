package io.leasehold.raft;

import static io.leasehold.testing.Proxies.proxy;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.lock.HeldLease;
import io.leasehold.lock.LeaseLock;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.spring.LeaseLockRegistry;
import io.leasehold.store.ChildJvm;
import io.leasehold.testing.FreePorts;
import io.leasehold.vertx.LeaseLocks;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SIGTERM to an application that has {@code closeOnJvmShutdown()}, locks and a hook of its own. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "It has no SIGTERM")
final class LocksAtExitIT {

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration GRACE = Duration.ofSeconds(20);

  private final String raftPort = Integer.toString(FreePorts.next());
  private final String clientPort = Integer.toString(FreePorts.next());

  @TempDir Path directory;

  @Test
  void hookOfAMemberFinishesItsWorkUnderEveryKindOfLock() throws Exception {
    assertThat(terminate("member", "drain")).isLessThan(GRACE);
  }

  @Test
  void hookOfAClientFinishesItsWorkUnderEveryKindOfLock() throws Exception {
    try (var _ = builder("member", directory, raftPort, clientPort).start()) {
      assertThat(terminate("client", "drain")).isLessThan(GRACE);
    }
  }

  @Test
  void lockThatIsNeverUnlockedDelaysTheExitByTheGrace() throws Exception {
    assertThat(terminate("member", "never unlock")).isBetween(GRACE, GRACE.multipliedBy(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"hold no lock", "close directly"})
  void exitDoesNotWait(String scenario) throws Exception {
    assertThat(terminate("member", scenario)).isLessThan(GRACE);
  }

  /** Returns the time from SIGTERM to the exit, after checking that the hook has succeeded. */
  private Duration terminate(String role, String scenario) throws Exception {
    Path log = directory.resolve("log");
    Process process =
        new ChildJvm(directory)
            .start(log, Application.class.getName(), role, scenario, raftPort, clientPort);
    try {
      await().atMost(LIMIT).untilAsserted(() -> assertThat(log).content().contains("<ready>"));
      long start = System.nanoTime();
      process.destroy();
      assertThat(process.waitFor(LIMIT)).isTrue();
      assertThat(Files.readString(log)).contains("<finished>");
      return Duration.ofNanos(System.nanoTime() - start);
    } finally {
      process.destroyForcibly();
    }
  }

  private static Leasehold.Builder builder(
      String role, Path directory, String raftPort, String clientPort) {
    return Leasehold.builder(
        Map.of(
            "leasehold.role",
            role,
            "leasehold.id",
            role,
            "leasehold.cluster",
            "shop",
            "leasehold.members",
            "member=127.0.0.1:" + raftPort,
            "leasehold.client-port",
            clientPort,
            "leasehold.dir",
            directory.resolve(role).toString(),
            "leasehold.request-timeout",
            LIMIT.toString()));
  }

  private record Held(BooleanSupplier alive, Runnable unlock) {}

  static final class Application {

    private static final Duration TTL = Duration.ofHours(1);

    /** Longer than the pause between two locks that the exit allows. */
    private static final Duration WORK = Duration.ofMillis(900);

    private static final int KINDS = 8;

    private final LeaseProvider leases;

    private Application(LeaseProvider leases) {
      this.leases = leases;
    }

    public static void main(String[] args) throws Exception {
      Path directory = Path.of("").toAbsolutePath();
      var builder = builder(args[0], directory, args[2], args[3]).closeOnJvmShutdown();
      new Application(builder.start()).run(args[1]);
    }

    private void run(String scenario) throws Exception {
      Vertx vertx = scenario.equals("drain") ? Vertx.vertx() : null;
      Held first = lock(0, vertx);
      Lease plain = leases.lease(settings("plain"));
      assertThat(plain.acquire()).succeedsWithin(LIMIT).isEqualTo(true);
      if (scenario.equals("hold no lock")) {
        leaveOnlyLostAndWaitingLocks(first);
      }
      var hook =
          new FutureTask<>(() -> {
            switch (scenario) {
              case "drain" -> drain(first, vertx);
              case "close directly" -> leases.close();
              default -> {}
            }
            await().atMost(LIMIT).until(() -> !plain.checkAlive());
            return "<finished>";
          });
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                hook.run();
                System.out.println(
                    hook.state() == FutureTask.State.SUCCESS
                        ? hook.resultNow()
                        : hook.exceptionNow());
              }));
      System.out.println("<ready>");
      new CompletableFuture<>().get(10, MINUTES);
    }

    private void leaveOnlyLostAndWaitingLocks(Held unlocked) throws Exception {
      unlocked.unlock().run();
      LeaseScope lost = LeaseScope.acquire(leases, "lost", TTL, LIMIT);
      var _ = leases.inspector().revoke("lost", lost.fencingToken(), "test");
      await().atMost(LIMIT).until(() -> !lost.checkAlive());
      var _ = LeaseScope.acquireAllAsync(leases, List.of("plain"), TTL, TTL);
    }

    /** Each kind is the only open lock for a while, and is taken during the exit. */
    private void drain(Held first, Vertx vertx) throws Exception {
      Held held = first;
      for (int kind = 1; kind <= KINDS; kind++) {
        await().during(WORK).atMost(WORK.multipliedBy(10)).until(held.alive()::getAsBoolean);
        Held next = kind < KINDS ? lock(kind, vertx) : null;
        held.unlock().run();
        held = next;
      }
    }

    private Held lock(int kind, Vertx vertx) throws Exception {
      LeaseSettings settings = settings("lock-" + kind);
      return switch (kind) {
        case 0 -> held(LeaseScope.acquire(leases, settings.name(), TTL, LIMIT));
        case 1 -> held(LeaseScope.acquireAll(leases, List.of("a", "b"), TTL, LIMIT));
        case 2 -> held(LeaseSemaphore.of(leases, settings, 2).acquire(LIMIT));
        case 3 -> held(ReadWriteLease.of(leases, settings).acquireRead(LIMIT));
        case 4 -> held(new LeaseLock(leases.lease(settings)));
        case 5 -> held(new LeaseLock(decorated(leases.lease(settings))));
        case 6 -> {
          var lock = new LeaseLockRegistry(leases, settings).obtain("key");
          lock.lock();
          yield new Held(lock::checkAlive, lock::unlock);
        }
        default -> {
          var lock = new LeaseLocks(vertx, leases, settings).getLock("vertx").await();
          yield new Held(lock::checkAlive, lock::release);
        }
      };
    }

    private static Held held(HeldLease held) {
      return new Held(held::checkAlive, held::close);
    }

    private static Held held(LeaseLock lock) {
      lock.lock();
      return new Held(lock::checkAlive, lock::unlock);
    }

    private static Lease decorated(Lease lease) {
      return proxy(Lease.class, (_, method, arguments) -> method.invoke(lease, arguments));
    }

    private static LeaseSettings settings(String name) {
      return LeaseSettings.of(name, "application", TTL);
    }
  }
}
