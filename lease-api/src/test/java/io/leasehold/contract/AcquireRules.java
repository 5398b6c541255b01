package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.ContractCluster.Capability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for acquiring leases, and for fencing tokens. */
public interface AcquireRules {

  Scene scene();

  @Test
  @DisplayName("R1 A free lease is granted")
  default void freeLeaseIsGranted() {
    Scene scene = scene();
    Lease lease = scene.lease(N1, "a");
    assertThat(lease.checkAlive()).isFalse();
    assertThat(lease.fencingToken()).isEmpty();
    assertThat(lease.remaining()).isZero();

    boolean granted = scene.acquired(lease);

    assertThat(granted).isTrue();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(lease.fencingToken().orElseThrow()).isPositive();
    assertThat(lease.remaining()).isPositive().isLessThan(scene.ttl());
    assertThat(lease.settings()).isEqualTo(scene.settings("a"));
  }

  /** If several acquires succeed, check that the backend reads and writes a lease atomically. */
  @Test
  @DisplayName("R2 Exactly one of several concurrent acquires succeeds")
  default void oneOfConcurrentAcquiresIsGranted() {
    Scene scene = scene();
    List<Lease> leases = List.of(scene.lease(N1), scene.lease(N2), scene.lease(N3));

    List<CompletionStage<Boolean>> results = leases.stream().map(Lease::acquire).toList();
    long granted =
        results.stream().filter(result -> scene.await("each contender's result", result)).count();

    assertThat(granted).isEqualTo(1);
    assertThat(leases.stream().filter(Lease::checkAlive)).hasSize(1);
  }

  /** cases.md, 122: a failed acquire leaves no trace. */
  @Test
  @DisplayName("R3 Acquiring a held lease returns false and changes nothing")
  default void heldLeaseIsRefused() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    long token = scene.token(holder);
    Lease contender = scene.lease(N2);

    boolean granted = scene.acquired(contender);

    assertThat(granted).isFalse();
    assertThat(contender.checkAlive()).isFalse();
    assertThat(contender.fencingToken()).isEmpty();
    assertThat(contender.remaining()).isZero();
    assertThat(holder.checkAlive()).isTrue();
    assertThat(holder.fencingToken()).hasValue(token);
    assertThat(scene.find(N3).orElseThrow().waiters()).isZero();
  }

  /** cases.md, 101: two owners in one session must not both hold the lease. */
  @Test
  @DisplayName("R4 Different owners on one node exclude each other")
  default void ownersOnOneNodeExcludeEachOther() {
    Scene scene = scene();
    Lease a = scene.held(N1, "a");
    Lease b = scene.lease(N1, "b");

    assertThat(scene.acquired(b)).isFalse();
    assertThat(a.checkAlive()).isTrue();
    assertThat(b.checkAlive()).isFalse();

    scene.release(a);

    assertThat(scene.acquired(b)).isTrue();
    assertThat(a.checkAlive()).isFalse();
  }

  /** cases.md, 97: ownership is by session, never by name alone. */
  @Test
  @DisplayName("R5 The same owner on two nodes is two holders")
  default void sameOwnerOnTwoNodesExcludesItself() {
    Scene scene = scene();
    Lease first = scene.held(N1, "same");
    Lease second = scene.lease(N2, "same");

    assertThat(scene.acquired(second)).isFalse();
    assertThat(first.checkAlive()).isTrue();
    assertThat(second.checkAlive()).isFalse();
  }

  @Test
  @DisplayName("R6 Tokens increase across all leases and nodes")
  default void tokensGrowInTheWholeStore() {
    Scene scene = scene();
    scene.require(Capability.STORE_WIDE_TOKENS);
    List<Long> tokens = new ArrayList<>();

    for (int round = 0; round < 3; round++) {
      for (String node : List.of(N1, N2, N3)) {
        LeaseSettings settings = scene.settings(node).withName(scene.name() + "/" + round + node);
        tokens.add(scene.hold(scene.cluster().node(node).lease(settings)));
      }
    }

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  @DisplayName("R7 Acquiring after a release gives a greater token")
  default void tokenGrowsWithEachHold() {
    Scene scene = scene();
    Lease lease = scene.lease(N1);

    long first = scene.hold(lease);
    scene.release(lease);
    long second = scene.hold(lease);

    assertThat(second).isGreaterThan(first);
  }

  @Test
  @DisplayName("R8 Acquiring again while holding confirms the grant and keeps its token")
  default void acquireWhileHeldConfirms() {
    Scene scene = scene();
    Lease lease = scene.held(N1);
    long token = scene.token(lease);
    Losses losses = Losses.of(lease);

    assertThat(scene.acquired(lease)).isTrue();
    assertThat(scene.await("the waiting acquire", lease.acquire(scene.ttl()))).isTrue();

    assertThat(lease.checkAlive()).isTrue();
    assertThat(lease.fencingToken()).hasValue(token);
    assertThat(scene.acquired(scene.lease(N2))).isFalse();
    losses.assertNone();
  }

  @Test
  @DisplayName("R9 A rejected acquire is retried as configured")
  default void refusedAcquireIsRetried() {
    Scene scene = scene();
    Lease holder = scene.held(N1);
    Duration delay = scene.ttls(0.2);
    LeaseSettings retrying = scene.settings(N2).withAcquireRetries(3).withAcquireRetryDelay(delay);
    Lease contender = scene.cluster().node(N2).lease(retrying);

    long start = scene.cluster().time().nanos();
    assertThat(scene.acquired(contender)).isFalse();
    Duration rejectedAfter = scene.since(start);
    CompletableFuture<Boolean> second = contender.acquire().toCompletableFuture();
    scene.advance(delay.dividedBy(2));
    scene.release(holder);

    assertThat(rejectedAfter).isGreaterThanOrEqualTo(delay.multipliedBy(2));
    assertThat(scene.await("the second attempt", second)).isTrue();
  }

  /** cases.md, 101: concurrent callers with one session and owner get a single grant. */
  @Test
  @DisplayName("R10 Concurrent acquires of one hold share one attempt and result")
  default void concurrentAcquiresShareOneAttempt() {
    Scene scene = scene();
    Lease lease = scene.lease(N1, "a");
    Lease sameHold = scene.lease(N1, "a");
    Lease after = scene.lease(N1, "b");

    List<CompletionStage<Boolean>> results =
        List.of(lease.acquire(), lease.acquire(), sameHold.acquire());
    results.forEach(result -> assertThat(scene.await("the shared result", result)).isTrue());

    assertThat(sameHold.fencingToken()).isEqualTo(lease.fencingToken());
    scene.release(lease);
    assertThat(scene.acquired(after)).as("one release frees the lease").isTrue();
  }

  /** cases.md, 101: a second handle for the same owner is not a second holder. */
  @Test
  @DisplayName("R11 Handles with the same provider, name and owner share one hold")
  default void twoHandlesAreOneHold() {
    Scene scene = scene();
    Lease first = scene.lease(N1, "a");
    Lease second = scene.lease(N1, "a");

    long token = scene.hold(first);

    assertThat(second.checkAlive()).isTrue();
    assertThat(second.fencingToken()).hasValue(token);
    scene.release(second);
    assertThat(first.checkAlive()).isFalse();
    assertThat(first.fencingToken()).isEmpty();
    assertThat(scene.acquired(scene.lease(N2))).isTrue();
  }

  /** cases.md, 100: a lease belongs to its holder, not to the thread that acquired it. */
  @Test
  @DisplayName("R12 Any thread may acquire, check and release a hold")
  default void holdIsNotTiedToAThread() {
    Scene scene = scene();
    Lease lease = scene.lease(N1);

    CompletionStage<Boolean> acquired = CompletableFuture.supplyAsync(lease::acquire).join();
    assertThat(scene.await("the acquire of another thread", acquired)).isTrue();

    assertThat(lease.checkAlive()).isTrue();
    CompletionStage<Void> released = CompletableFuture.supplyAsync(lease::release).join();
    scene.await("the release of a third thread", released);
    assertThat(scene.acquired(scene.lease(N2))).isTrue();
  }
}
