package io.leasehold.internal.time;

import io.leasehold.LeaseProvider;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.time.Timer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The timer of one start of a recipe, and the action that ends its use. */
public record TimerUse(Timer timer, Runnable close) {

  private record OfProvider(@Nullable Timer virtual) {}

  /** Makes a new provider's timer the default of its recipes, if that runs on virtual time. */
  public static void offer(RunningWork work, Timer timer) {
    if (TimerDecorator.virtualTimeBehind(timer).isPresent()) {
      var _ = work.shared(OfProvider.class, () -> new OfProvider(timer));
    }
  }

  /** Returns null for a provider in real time. */
  public static @Nullable Timer virtualTimerOf(RunningWork work) {
    return work.shared(OfProvider.class, () -> new OfProvider(null)).virtual;
  }

  /** Returns a builder's timer, or else its provider's virtual one. Null means real time. */
  public static @Nullable Timer timerOf(LeaseProvider provider, @Nullable Timer configured) {
    return configured != null
        ? configured
        : RunningWork.of(provider).map(TimerUse::virtualTimerOf).orElse(null);
  }

  /** Supplies the builder's timer, or without one the shared timer with the caller's context. */
  public static Supplier<TimerUse> of(@Nullable Timer configured) {
    if (configured != null) {
      return () -> new TimerUse(configured, () -> {});
    }
    ThreadContext context = ThreadContext.capture();
    return () -> {
      RecipeTimer timer = RecipeTimer.open(context);
      return new TimerUse(timer, timer::close);
    };
  }
}
