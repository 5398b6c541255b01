package io.leasehold.partition;

import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lease that a worker holds only to publish its state to the group. Confined to the worker's
 * event queue.
 */
final class Announcement {

  private final Function<String, Singleton.Builder> builders;
  private final Runnable onReleased;
  private @Nullable Singleton holder;

  /** The lease's value; null once the release has begun. */
  private @Nullable String value;

  /**
   * @param builders returns a builder for the lease with the given value
   * @param onReleased runs on any thread
   */
  Announcement(Function<String, Singleton.Builder> builders, Runnable onReleased) {
    this.builders = builders;
    this.onReleased = onReleased;
  }

  /**
   * Takes the next step towards holding the lease with a value, or towards not holding it. A
   * grant's value is fixed, so a change needs a release, and another call after it.
   *
   * @throws IllegalStateException if the provider is closed
   */
  void reconcile(@Nullable String wanted) {
    if (wanted != null && isReleased()) {
      holder =
          builders
              .apply(wanted)
              .shutdownGrace(Duration.ZERO)
              .startAsync(Announcement::untilCancelled);
      value = wanted;
    } else if (holder != null && (value == null || !value.equals(wanted)) && !isReleased()) {
      boolean first = value != null;
      value = null;
      CompletionStage<Void> released = holder.shutdown();
      if (first) {
        var _ = released.thenRun(onReleased);
      }
    }
  }

  /** Returns whether the lease is held or requested with this value. */
  boolean announces(String text) {
    return text.equals(value);
  }

  boolean isReleased() {
    return holder == null || holder.state() == Singleton.State.CLOSED;
  }

  /** Returns the token of the grant, unless it is lost or being released. */
  OptionalLong token() {
    return holder == null || value == null ? OptionalLong.empty() : holder.fencingToken();
  }

  private static CompletionStage<Void> untilCancelled(SingletonContext context) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    context.onCancel(() -> ended.complete(null));
    return ended;
  }
}
