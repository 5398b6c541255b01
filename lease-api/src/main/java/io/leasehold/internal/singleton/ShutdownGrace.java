package io.leasehold.internal.singleton;

import io.leasehold.LeaseLimits;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.concurrent.RunningRecipe;
import io.leasehold.internal.concurrent.RunningTask;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.concurrent.Stop;
import io.leasehold.internal.concurrent.StopWait;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.time.TimerDecorator;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code shutdownGrace} of a singleton, or of a worker's partitions. It lets a blocking close
 * wait for the grace, and a framework shorten it. Thread-safe.
 */
public final class ShutdownGrace {

  /** The grace of a mock. */
  public static final ShutdownGrace NONE = new ShutdownGrace(Duration.ZERO, null, Stream::empty);

  private static final Stop NO_VIRTUAL_GRACE =
      Stop.endOfGrace("close() does not wait for the default shutdownGrace on virtual time");

  private final @Nullable Duration configured;
  private final boolean onVirtualTime;
  private final Supplier<Stream<? extends RunningRecipe>> starts;

  public ShutdownGrace(
      @Nullable Duration configured,
      @Nullable Timer timer,
      Supplier<Stream<? extends RunningRecipe>> starts) {
    this.configured = configured;
    this.onVirtualTime = TimerDecorator.virtualTimeBehind(timer).isPresent();
    this.starts = starts;
  }

  /**
   * Returns the common grace of a changing set of singletons, whose builders get the same values.
   *
   * @param configured null for the default
   */
  public static ShutdownGrace ofAll(
      @Nullable Duration configured,
      @Nullable Timer timer,
      Supplier<Stream<ShutdownGrace>> graces) {
    return new ShutdownGrace(configured, timer, () -> graces.get().flatMap(it -> it.starts.get()));
  }

  /** Returns a builder's argument, or rejects it. */
  public static Duration checked(@Nullable Duration grace, Duration ttl) {
    if (grace == null || grace.isNegative()) {
      throw new IllegalArgumentException("shutdownGrace: must not be null or negative: " + grace);
    }
    if (grace.compareTo(LeaseLimits.TTL_MAX.minus(ttl)) > 0) {
      throw new IllegalArgumentException(
          "shutdownGrace: must be at most %s together with the TTL: %s"
              .formatted(DurationText.of(LeaseLimits.TTL_MAX), DurationText.of(grace)));
    }
    return grace;
  }

  /** Returns the grace that the application has set, if any. */
  public Optional<Duration> configured() {
    return Optional.ofNullable(configured);
  }

  public Duration length() {
    return configured().orElse(RunningWork.DEFAULT_GRACE);
  }

  public boolean isOnVirtualTime() {
    return onVirtualTime;
  }

  /** Ends the graces that have begun, and omits the others. The reason appears in the warning. */
  public void end(String reason) {
    starts.get().forEach(it -> it.stop(Stop.endOfGrace(reason)));
  }

  /**
   * Call before a stop that the caller will wait for, and that may be followed by other steps of a
   * shutdown. If the caller is one of the tasks, that task is no longer interrupted.
   *
   * @return the end of the other tasks, or empty if the caller is none of the tasks
   */
  public Optional<CompletableFuture<Void>> exemptCaller() {
    List<RunningRecipe> others = new ArrayList<>(starts.get().toList());
    return others.removeIf(it -> it.task().filter(RunningTask::exemptCaller).isPresent())
        ? Optional.of(Futures.allOf(others.stream().map(RunningRecipe::closed)))
        : Optional.empty();
  }

  /** Returns the stop that omits the default grace on virtual time, for a caller that blocks. */
  public Optional<Stop> withoutVirtualGrace() {
    return onVirtualTime && configured == null ? Optional.of(NO_VIRTUAL_GRACE) : Optional.empty();
  }

  /** Call before a stop for which this thread will block. It may omit the grace. */
  public void beforeBlockingStop() {
    withoutVirtualGrace().ifPresent(stop -> starts.get().forEach(it -> it.stop(stop)));
  }

  public StopWait blockingWait(Duration ttl) {
    return StopWait.ofClose(withoutVirtualGrace().isPresent() ? Duration.ZERO : length(), ttl);
  }

  /** Shuts the recipe down, and waits unless the caller is one of its tasks or their actions. */
  public void close(Supplier<CompletionStage<Void>> shutdown, Duration ttl, Runnable onTimeout) {
    beforeBlockingStop();
    CompletableFuture<Void> closed = shutdown.get().toCompletableFuture();
    if (starts.get().noneMatch(RunningRecipe::isCaller)) {
      Predicate<Duration> inGrace = _ -> starts.get().anyMatch(it -> it.neededGrace().isPositive());
      if (!blockingWait(ttl).await(closed, inGrace, () -> {})) {
        onTimeout.run();
      }
      LogQueue.SHARED.flush();
    }
  }
}
