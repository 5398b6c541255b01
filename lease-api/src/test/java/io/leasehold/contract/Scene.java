package io.leasehold.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.contract.ContractCluster.Capability;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * The fixture of one rule: a cluster, a unique lease name, and waits that work in virtual and real
 * time. Confined to the test's thread.
 */
public final class Scene {

  /** The node names. */
  public static final String N1 = "n1";

  public static final String N2 = "n2";
  public static final String N3 = "n3";

  private static final AtomicLong SCENES = new AtomicLong();
  private static final Duration FIRST_STEP = Duration.ofMillis(1);
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);

  private final ContractCluster cluster;
  private final SceneTimer timer;
  private final String name =
      "printer-"
          + Long.toString(System.nanoTime(), Character.MAX_RADIX)
          + "-"
          + SCENES.incrementAndGet();

  /** Creates a fixture. Call this directly to test a backend against only some of the rules. */
  public Scene(ContractCluster cluster) {
    this.cluster = cluster;
    this.timer = new SceneTimer(() -> cluster.time().nanos());
  }

  /** Returns the backend under test. */
  public ContractCluster cluster() {
    return cluster;
  }

  /** Returns a timer for recipes. Its tasks run while this scene waits or advances time. */
  public Timer timer() {
    return timer;
  }

  /** Aborts the rule if the backend lacks the capability. */
  public void require(Capability capability) {
    Assumptions.assumeTrue(
        cluster.capabilities().contains(capability), "this subject has no " + capability);
  }

  /** Returns the name of this rule's lease. */
  public String name() {
    return name;
  }

  /** Returns the TTL used by {@link #settings}. */
  public Duration ttl() {
    return cluster.ttl();
  }

  /** Returns a multiple of {@link #ttl()}. */
  public Duration ttls(double factor) {
    return Duration.ofNanos((long) (ttl().toNanos() * factor));
  }

  /** Returns settings for this rule's lease, with a single attempt per acquire. */
  public LeaseSettings settings(String owner) {
    return LeaseSettings.of(name, owner, ttl()).withAcquireRetries(1);
  }

  /** Returns a handle for this rule's lease. */
  public Lease lease(String node, String owner) {
    return cluster.node(node).lease(settings(owner));
  }

  /** Returns a handle for this rule's lease on a node, with the node's name as owner. */
  public Lease lease(String node) {
    return lease(node, node);
  }

  /** Returns a handle that has been granted this rule's lease. */
  public Lease held(String node, String owner) {
    Lease lease = lease(node, owner);
    hold(lease);
    return lease;
  }

  /** Returns a handle that has been granted this rule's lease, with the node's name as owner. */
  public Lease held(String node) {
    return held(node, node);
  }

  /** Acquires a lease that is free, and returns the token. */
  public long hold(Lease lease) {
    assertThat(acquired(lease)).as("%s acquires", lease.settings().owner()).isTrue();
    return token(lease);
  }

  /** Acquires without queueing and returns whether the lease was granted. */
  public boolean acquired(Lease lease) {
    return await("the acquire", lease.acquire());
  }

  /** Releases a lease and waits for completion. */
  public void release(Lease lease) {
    await("the release", lease.release());
  }

  /** Returns the token of a lease that is held. */
  public long token(Lease lease) {
    return lease.fencingToken().orElseThrow(() -> new AssertionError("held without a token"));
  }

  /** Returns a node's inspector; aborts the rule if the backend has none. */
  public LeaseInspector inspector(String node) {
    require(Capability.INSPECTOR);
    return cluster.node(node).inspector();
  }

  /** Reads this rule's lease. */
  public Optional<LeaseStatus> find(String node) {
    return await("the inspector's response", inspector(node).find(name));
  }

  /** Returns whether the store has a holder for this rule's lease. */
  public boolean isHeld(String node) {
    return cluster.isHeldInStore(name).orElseGet(() -> find(node).isPresent());
  }

  /** Returns the number of waiters that the store reports for this rule's lease. */
  public int waiters() {
    return find(N1).map(LeaseStatus::waiters).orElse(0);
  }

  /** Queues for this rule's lease and waits until the store lists the waiter, to fix the order. */
  public CompletableFuture<Boolean> queued(Lease lease, int place) {
    CompletableFuture<Boolean> result = lease.acquire(ttls(20)).toCompletableFuture();
    until(lease.settings().owner() + " is queued at position " + place, () -> waiters() >= place);
    return result;
  }

  /** Waits until an acquire has ended, and asserts that it did not succeed. */
  public void assertNotGranted(CompletableFuture<Boolean> result) {
    until("the acquire ends", result::isDone);
    assertThat(result.isCompletedExceptionally() || !result.join()).as("not granted").isTrue();
  }

  /** Restarts a node, so that its session is newer than all others. */
  public void restart(String node) {
    cluster.close(node);
    LeaseProvider unusedProvider = cluster.node(node);
  }

  /**
   * Returns whether at most one of two handles is alive. The later holder must be checked first:
   * two positive checks then prove that both were alive at the time of the first check.
   */
  public static boolean notBoth(Lease later, Lease earlier) {
    boolean laterAlive = later.checkAlive();
    boolean earlierAlive = earlier.checkAlive();
    return !(laterAlive && earlierAlive);
  }

  /** Revokes a lease and waits until its handle no longer holds the revoked token. */
  public void revoke(String operatorsNode, Lease lease) {
    long token = token(lease);
    CompletionStage<Boolean> revoked =
        inspector(operatorsNode).revoke(lease.settings().name(), token, "contract test");
    assertThat(await("the revocation", revoked)).as("revoked").isTrue();
    until("the holder detects the revocation", () -> !holds(lease, token));
  }

  /** Returns whether a lease is alive with exactly this token. */
  public boolean holds(Lease lease, long token) {
    return lease.fencingToken().equals(OptionalLong.of(token));
  }

  /** Advances the cluster's time and runs the timer tasks that are due. */
  public void advance(Duration duration) {
    cluster.advance(duration);
    timer.runDue();
  }

  /** Advances time by a tenth of the TTL, so that events and callbacks are delivered. */
  public void settle() {
    advance(ttls(0.1));
  }

  /** Waits for a stage and returns its result; throws if the stage failed. */
  public <T> T await(String description, CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    until(description, future::isDone);
    return future.join();
  }

  /** Waits for a stage that must fail, and returns the cause. */
  public Throwable awaitFailure(String description, CompletionStage<?> stage) {
    CompletableFuture<?> future = stage.toCompletableFuture();
    until(description, future::isDone);
    try {
      return Assertions.fail(description + " should have failed, but returned " + future.join());
    } catch (CompletionException failed) {
      return failed.getCause() == null ? failed : failed.getCause();
    }
  }

  /** Advances time in growing steps until a condition holds; fails after a timeout. */
  public void until(String description, BooleanSupplier condition) {
    long start = cluster.time().nanos();
    long timeoutNanos = Math.max(TIMEOUT_MIN.toNanos(), ttls(6).toNanos());
    Duration step = FIRST_STEP;
    while (!condition.getAsBoolean()) {
      if (cluster.time().nanos() - start > timeoutNanos) {
        Assertions.fail("waited " + Duration.ofNanos(timeoutNanos) + " for " + description);
      }
      advance(step);
      Duration doubled = step.multipliedBy(2);
      step = doubled.compareTo(ttls(0.02)) < 0 ? doubled : step;
    }
  }

  /** Advances time in steps, and asserts a condition before and after each step. */
  public void always(Duration duration, String description, BooleanSupplier condition) {
    long start = cluster.time().nanos();
    Duration step = ttls(0.02);
    assertThat(condition.getAsBoolean()).as(description).isTrue();
    while (cluster.time().nanos() - start < duration.toNanos()) {
      advance(step);
      assertThat(condition.getAsBoolean()).as(description).isTrue();
    }
  }

  /** Returns how much time has passed since a reading of the cluster's time. */
  public Duration since(long nanos) {
    return Duration.ofNanos(cluster.time().nanos() - nanos);
  }
}
