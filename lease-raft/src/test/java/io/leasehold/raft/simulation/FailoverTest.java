package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Bounds how long a dead holder's lease lasts across leader changes, and checks that a mass expiry
 * does not affect other holders. A new leader resumes lease time from its predecessor's last entry,
 * so each change prolongs a lease by the time since that entry, including the election. A waiter
 * writes an entry at least once per renewal interval.
 */
final class FailoverTest {

  private static final String HOLDER = "n1";
  private static final String CONTENDER = "n2";
  private static final String BYSTANDER = "n3";
  private static final Duration STEP = Duration.ofMillis(10);
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final Duration ttl = cluster.ttl();

  /** cases.md, 82: a dead holder's lease expires even if leaders change more than once per TTL. */
  @Test
  void frequentLeaderChangesEachProlongALeaseByABoundedTime() {
    cluster.elect(BYSTANDER);
    Lease dead = held(HOLDER, "job");
    CompletableFuture<Boolean> waiting = enqueue(CONTENDER, "job");
    cluster.crash(HOLDER);
    long start = cluster.time().nanos();
    Duration untilTheChange = ttl.dividedBy(2);
    int changes = 0;

    while (!waiting.isDone() && since(start).compareTo(MAX_WAIT) < 0) {
      advanceWhile(untilTheChange, () -> !waiting.isDone());
      if (!waiting.isDone()) {
        changes++;
        cluster.elect(changes % 2 == 0 ? BYSTANDER : CONTENDER);
      }
    }

    assertThat(waiting).isCompletedWithValue(true);
    assertThat(dead.checkAlive()).isFalse();
    assertThat(changes).isGreaterThanOrEqualTo(2);
    Duration interval = LeaseSettings.of("job", CONTENDER, ttl).renewalInterval();
    assertThat(since(start))
        .isLessThanOrEqualTo(ttl.plus(interval.multipliedBy(changes)).plus(ttl.dividedBy(10)));
  }

  /** cases.md, 118: a quorum outage prolongs a lease by its duration, without an extra TTL. */
  @Test
  void quorumOutageProlongsADeadHoldersLeaseByAtMostItsDuration() {
    cluster.elect(CONTENDER);
    Lease dead = held(HOLDER, "job");
    cluster.crash(HOLDER);
    cluster.disconnect(CONTENDER);
    long start = cluster.time().nanos();
    advanceWhile(ttl.multipliedBy(2), () -> true);

    cluster.reconnect(CONTENDER);
    CompletableFuture<Boolean> waiting = enqueue(CONTENDER, "job");
    advanceWhile(ttl.multipliedBy(2), () -> !waiting.isDone());

    assertThat(waiting).isCompletedWithValue(true);
    assertThat(dead.checkAlive()).isFalse();
    assertThat(since(start)).isLessThanOrEqualTo(ttl.multipliedBy(3).plus(ttl.dividedBy(3)));
  }

  /**
   * See cases.md, 83: in another system, after a partition, the remaining TTL appeared infinite.
   */
  @Test
  void remainingTimeStaysWithinTheTtlAcrossLeaderChanges() {
    held(HOLDER, "job");
    List<Duration> reported = Collections.synchronizedList(new ArrayList<>());

    for (int i = 0; i < 30; i++) {
      cluster.elect(i % 2 == 0 ? CONTENDER : BYSTANDER);
      for (String node : List.of(HOLDER, CONTENDER, BYSTANDER)) {
        cluster
            .node(node)
            .inspector()
            .find("job")
            .thenAccept(found -> reported.add(found.map(LeaseStatus::remaining).orElseThrow()));
      }
      cluster.advance(ttl.dividedBy(10));
    }
    cluster.advance(ttl.multipliedBy(2));

    assertThat(reported)
        .hasSizeGreaterThan(60)
        .allSatisfy(remaining -> assertThat(remaining).isBetween(Duration.ZERO, ttl));
  }

  /** cases.md, 55, 110: a node's leases share its renewals, and expire in few log entries. */
  @Test
  void tenThousandLeasesExpireInFewEntriesWithoutAffectingOtherHolders() {
    int leaseCount = 10_000;
    List<Lease> leases = new ArrayList<>();
    while (leases.size() < leaseCount) {
      leases.addAll(acquireMany(leases.size(), 500));
    }
    Lease other = held(BYSTANDER, "other");
    List<String> losses = Collections.synchronizedList(new ArrayList<>());
    other.onLost(lost -> losses.add(lost.toString()));
    advanceWhile(ttl.multipliedBy(3), () -> true);
    assertThat(leases).allMatch(Lease::checkAlive);

    cluster.crash(HOLDER);
    CompletableFuture<Boolean> last = enqueue(CONTENDER, "crowd-" + (leaseCount - 1));
    long entriesBefore = cluster.logSize();
    long start = cluster.time().nanos();
    advanceWhile(
        ttl.multipliedBy(2),
        () -> {
          assertThat(other.checkAlive()).isTrue();
          return !last.isDone() || anyIsListed("crowd-");
        });

    assertThat(last).isCompletedWithValue(true);
    assertThat(since(start)).isLessThanOrEqualTo(ttl.plus(ttl.dividedBy(2)));
    assertThat(cluster.logSize() - entriesBefore).isLessThan(100);
    assertThat(losses).isEmpty();
  }

  /** Acquires leases concurrently. The count must not exceed the node's limit of pending calls. */
  private List<Lease> acquireMany(int first, int count) {
    List<Lease> leases =
        IntStream.range(first, first + count)
            .mapToObj(i -> LeaseSettings.of("crowd-" + i, HOLDER, ttl))
            .map(settings -> cluster.node(HOLDER).lease(settings))
            .toList();
    List<CompletableFuture<Boolean>> results =
        leases.stream().map(lease -> lease.acquire().toCompletableFuture()).toList();
    advanceWhile(ttl, () -> !results.stream().allMatch(CompletableFuture::isDone));
    assertThat(results).allMatch(CompletableFuture::join);
    return leases;
  }

  private boolean anyIsListed(String prefix) {
    CompletableFuture<List<LeaseStatus>> list =
        cluster.node(BYSTANDER).inspector().list().toCompletableFuture();
    advanceWhile(ttl, () -> !list.isDone());
    return list.join().stream()
        .filter(status -> status.owner().equals(HOLDER))
        .anyMatch(status -> status.name().startsWith(prefix));
  }

  private Lease held(String node, String name) {
    Lease lease = cluster.node(node).lease(LeaseSettings.of(name, node, ttl));
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();
    advanceWhile(ttl, () -> !result.isDone());
    assertThat(result).isCompletedWithValue(true);
    return lease;
  }

  private CompletableFuture<Boolean> enqueue(String node, String name) {
    return cluster
        .node(node)
        .lease(LeaseSettings.of(name, node, ttl))
        .acquire(MAX_WAIT)
        .toCompletableFuture();
  }

  /** Advances time while the condition holds, up to a limit. */
  private void advanceWhile(Duration atMost, BooleanSupplier condition) {
    long start = cluster.time().nanos();
    while (since(start).compareTo(atMost) < 0 && condition.getAsBoolean()) {
      cluster.advance(STEP);
    }
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(cluster.time().nanos() - nanos);
  }
}
