package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.Backstop;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Races the deadline thread, the client's timer, a renewal, releases and a close on real threads.
 * The clocks are virtual, so the machine's speed changes only the order.
 */
final class LossRaceTest {

  private static final int LEASES = 40;
  private static final Duration STEP = Duration.ofMillis(50);

  @Test
  void eachGrantIsEitherReleasedOrReportedOnce() {
    long first = Long.getLong("seed", 1);
    Map<String, Integer> outcomes = new TreeMap<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (long seed = first; seed < first + Integer.getInteger("races", 300); seed++) {
        new Race(seed).run(threads, outcomes);
      }
    } finally {
      threads.shutdownNow();
    }
    System.out.println("From seed " + first + ": " + outcomes);
    assertThat(outcomes).containsOnlyKeys("[]", "[CLOSED]", "[UNREACHABLE]");
  }

  private static final class Race {
    /** The client's clock and the deadline thread's timer. */
    final VirtualTime time = new VirtualTime();

    final VirtualTime clientTimer = new VirtualTime();
    final ManualStore store = new ManualStore(time);
    final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    final List<Holder> holders = new ArrayList<>();
    final long seed;
    final SplittableRandom random;
    final ClientRuntime runtime;
    final ClientDriver client;

    Race(long seed) {
      this.seed = seed;
      random = new SplittableRandom(seed);
      Executor direct = Runnable::run;
      runtime =
          new ClientRuntime(
              time,
              clientTimer,
              new ClientRuntime.Pools(direct, direct, direct, new Backstop(time, direct)),
              direct,
              errors::add);
      client =
          new ClientDriver(
              new LocalTransport(store, runtime, ClientDriver.REQUEST_TIMEOUT),
              runtime,
              () -> new SessionId(0, 1),
              ClientDriver.Options.DEFAULT,
              ClientMetrics.NONE);
    }

    void run(Executor threads, Map<String, Integer> outcomes) {
      for (int i = 0; i < LEASES; i++) {
        Duration ttl = Duration.ofMillis(1_000 + 125L * random.nextInt(3));
        holders.add(new Holder(client.lease(LeaseSettings.of("lease-" + i, "me", ttl))));
      }
      store.holdProposals();
      time.advance(Duration.ofMillis(700));
      clientTimer.advance(Duration.ofMillis(700).minus(STEP.multipliedBy(random.nextInt(4))));
      int renewalStep = random.nextInt(10);
      int closeStep = random.nextInt(30);

      for (int step = 0; step < 16; step++) {
        Holder releasing = holders.get(step);
        together(
            threads,
            () -> time.advance(STEP),
            () -> clientTimer.advance(STEP),
            releasing::release,
            step == renewalStep ? () -> runtime.run(this::respondOnce) : () -> {},
            step == closeStep ? this::close : () -> {});
      }
      time.advance(Duration.ofSeconds(5));
      check();
      clientTimer.advance(Duration.ofSeconds(10));
      check();
      holders.forEach(holder -> outcomes.merge(holder.losses.toString(), 1, Integer::sum));
    }

    void respondOnce() {
      store.next().applyAndRespond();
    }

    void close() {
      var _ = client.close();
      client.node().loseRemaining();
    }

    void check() {
      assertThat(errors).as("seed %d", seed).isEmpty();
      for (Holder holder : holders) {
        assertThat(holder.losses)
            .as("seed %d, %s", seed, holder.lease)
            .hasSizeBetween(holder.aliveAtRelease ? 0 : 1, holder.releasedInTime ? 0 : 1);
      }
    }

    static void together(Executor threads, Runnable... tasks) {
      Phaser start = new Phaser(tasks.length);
      Stream.of(tasks)
          .map(task ->
              CompletableFuture.runAsync(
                  () -> {
                    start.arriveAndAwaitAdvance();
                    task.run();
                  },
                  threads))
          .toList()
          .forEach(CompletableFuture::join);
    }

    private final class Holder {
      final Lease lease;
      final Queue<LeaseLost.Reason> losses = new ConcurrentLinkedQueue<>();
      boolean aliveAtRelease;
      boolean releasedInTime;

      Holder(Lease lease) {
        this.lease = lease;
        lease.onLost(lost -> losses.add(lost.reason()));
        assertThat(lease.acquire()).isCompletedWithValue(true);
      }

      void release() {
        long deadlineNanos = time.nanos() + lease.remaining().toNanos();
        aliveAtRelease = lease.checkAlive();
        var _ = lease.release();
        releasedInTime = aliveAtRelease && time.nanos() < deadlineNanos && !runtime.isClosing();
      }
    }
  }
}
