package io.leasehold.internal.time;

import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.time.Timer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The timer of one start of a recipe, and the action that ends its use. */
public record TimerUse(Timer timer, Runnable close) {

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
