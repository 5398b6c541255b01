package io.leasehold.store.member.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.Seeds;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.replica.ReplicaMonitor;
import io.leasehold.store.member.storage.table.TableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A leader expires every due lease, whatever happened to its {@link ExpiryProposer} before. */
final class ExpiryLivenessTest {

  private static final Duration TTL = Duration.ofSeconds(5);

  @Test
  void leaderThatWasOnceDeposedWhileTakingOfficeExpiresLeases() {
    SimulatedLeader node = new SimulatedLeader();
    node.takeOffice();
    SessionId dead = node.open();
    node.acquire(dead, "dead", 1, TTL);
    node.depose();
    node.proposer.follow();

    node.elect();
    node.depose();
    node.proposer.follow();
    node.proposer.lead(node.table);
    node.takeOffice();
    runWithTraffic(node, TTL.plus(ReplicaMonitor.TICK));

    assertThat(node.table.lease("dead0")).isEmpty();
  }

  @Test
  void scanThatFallsDueDuringABatchDoesNotSuppressLaterOnes() {
    SimulatedLeader node = new SimulatedLeader();
    node.takeOffice();
    SessionId first = node.open();
    node.send(first, List.of(new Command.AbandonSession()));
    // This entry schedules a scan, and the batch then removes the only session.
    node.duringScan =
        () -> {
          node.duringScan = () -> {};
          node.send(first, List.of());
        };
    node.time.advance(ReplicaMonitor.TICK);
    assertThat(node.table.sessions()).isEmpty();

    node.acquire(node.open(), "dead", 1, TTL);
    runWithTraffic(node, TTL.plus(ReplicaMonitor.TICK));

    assertThat(node.table.lease("dead0")).isEmpty();
  }

  @Test
  void everyDueLeaseExpiresAfterAnyOrderOfCallbacksAndFailures() {
    Seeds.upTo(2_000)
        .forEach(seed -> {
          SimulatedLeader node = new History(new Random(seed)).endAsLeader();
          node.acquire(node.open(), "last", 1, TTL);
          // A waiter's TTL runs from its own last renewal, so a queue takes no longer.
          runWithTraffic(node, TTL.plusSeconds(2));

          assertThat(node.table.leases()).as("seed %s", seed).isEmpty();
        });
  }

  /** Traffic suppresses the checkpoints of lease time, which would reschedule the scan. */
  private static void runWithTraffic(SimulatedLeader node, Duration duration) {
    SessionId busy = node.open();
    node.run(duration, () -> node.send(busy, List.of()));
  }

  /**
   * Ratis announces a term's start on the apply thread, and its end under the server's monitor. So
   * the start may be announced after the end, or never, but precedes later entries and the next
   * term's start. The end precedes the next election. Any of this can happen during a scan.
   */
  private static final class History {

    private final SimulatedLeader node = new SimulatedLeader();
    private final List<SessionId> sessions = new ArrayList<>();
    private final Random random;
    private boolean leadPending;
    private boolean followPending;
    private boolean scanning;

    History(Random random) {
      this.random = random;
      node.duringScan = this::disturbScan;
      node.beforeCommit =
          () -> {
            deliverLead();
            failSometimes(new IllegalStateException("not committed"));
          };
      node.commitTime =
          () -> {
            failSometimes(new IllegalStateException("not submitted"));
            return Duration.ofMillis(random.nextInt(300));
          };
    }

    SimulatedLeader endAsLeader() {
      for (int steps = random.nextInt(80); steps > 0; steps--) {
        step();
      }
      node.duringScan = () -> {};
      node.beforeCommit = () -> {};
      node.commitTime = () -> Duration.ofMillis(10);
      if (!node.isReady()) {
        changeRole();
      }
      deliverLead();
      return node;
    }

    private void step() {
      switch (random.nextInt(8)) {
        case 0, 1 -> changeRole();
        case 2 -> deliverLead();
        case 3 -> deliverFollow();
        case 4, 5 -> applyEntry();
        default -> {
          if (!scanning) { // The scans share one thread.
            node.time.advance(Duration.ofMillis(random.nextInt(500)));
          }
          node.proposer.tick();
        }
      }
    }

    private void changeRole() {
      if (node.isReady()) {
        node.depose();
        followPending = true;
        return;
      }
      deliverFollow();
      if (random.nextInt(4) == 0) { // A term that ends before its first entry is applied.
        node.proposer.follow();
      }
      deliverLead();
      node.elect();
      leadPending = true;
    }

    private void deliverLead() {
      if (leadPending) {
        leadPending = false;
        node.proposer.lead(node.table);
      }
    }

    private void deliverFollow() {
      if (followPending) {
        followPending = false;
        node.proposer.follow();
      }
    }

    private void applyEntry() {
      deliverLead();
      if (sessions.isEmpty() || random.nextInt(5) == 0) {
        sessions.add(node.open());
      }
      SessionId session = sessions.get(random.nextInt(sessions.size()));
      switch (random.nextInt(4)) {
        case 0 -> node.send(session, List.of());
        case 1 -> node.send(session, List.of(new Command.AbandonSession()));
        default ->
            node.acquire(
                session,
                "lease" + random.nextInt(3) + "-",
                random.nextInt(10) == 0 ? 40 : 1,
                Duration.ofMillis(1 + random.nextInt(1_000)));
      }
    }

    private void disturbScan() {
      scanning = true;
      while (random.nextBoolean()) {
        step();
      }
      scanning = false;
      failSometimes(new TableException("the table is being replaced"));
    }

    private void failSometimes(RuntimeException failure) {
      if (random.nextInt(5) == 0) {
        throw failure;
      }
    }
  }
}
