package io.leasehold.harness.chaos.workload;

import io.leasehold.lock.HeldLease;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Repeatedly acquires, holds and releases a semaphore permit, read lease, write lease or scope.
 * Acquires alternate between a short timeout, which tests leaving the queue, and one so long that
 * timing out cannot hide a deadlock. Confined to {@code holder.timer()}.
 */
final class LockClient {

  private static final Duration LONG_WAIT = Duration.ofHours(1);

  private final RecordedGrant.Holder holder;
  private final Duration ttl;
  private final Mix mix;
  private final Throttle throttle;
  private final Function<Duration, CompletionStage<Acquired>> recipe;
  private boolean waitsLong;
  private volatile boolean stopped;
  private volatile boolean hadGrant;

  /** A grant with its fencing tokens, keyed by the lease names that the history uses. */
  record Acquired(HeldLease held, Map<String, Long> tokens) {

    static Acquired of(HeldLease held, String lease) {
      return new Acquired(held, Map.of(lease, held.fencingToken()));
    }
  }

  /**
   * Creates a client. The function {@code recipe} starts one acquire; its argument is the maximum
   * time to wait.
   */
  LockClient(
      RecordedGrant.Holder holder,
      Duration ttl,
      Mix mix,
      Throttle throttle,
      Function<Duration, CompletionStage<Acquired>> recipe) {
    this.holder = holder;
    this.ttl = ttl;
    this.mix = mix;
    this.throttle = throttle;
    this.recipe = recipe;
  }

  void start() {
    throttle.schedule(holder.timer(), mix.thinkBetweenGrants(), this::acquire);
  }

  /** Makes no further requests. Thread-safe. */
  void stop() {
    stopped = true;
  }

  /** Resets {@link #hadGrant()}. Thread-safe. */
  void forgetGrants() {
    hadGrant = false;
  }

  /** Returns whether a valid grant has been recorded. Thread-safe. */
  boolean hadGrant() {
    return hadGrant;
  }

  private void acquire() {
    if (!stopped) {
      waitsLong = !waitsLong;
      var _ =
          recipe
              .apply(waitsLong ? LONG_WAIT : mix.wait(ttl))
              .whenComplete((acquired, _) -> later(Duration.ZERO, () -> hold(acquired)));
    }
  }

  private void hold(@Nullable Acquired acquired) {
    if (acquired == null) {
      start();
      return;
    }
    HeldLease held = acquired.held();
    RecordedGrant grant = RecordedGrant.start(holder, acquired.tokens(), held::checkAlive);
    if (held.checkAlive()) {
      hadGrant = true;
    }
    later(
        stopped ? Duration.ZERO : mix.holdOfRecipe(ttl),
        () -> {
          grant.end();
          // Do not await the release, because a full heap can drop its callback.
          var _ = held.release();
          start();
        });
  }

  private void later(Duration delay, Runnable action) {
    var _ = holder.timer().schedule(delay, action);
  }
}
