package io.leasehold.internal.time;

import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A timer that delegates to another. A singleton looks through it to detect {@link VirtualTime}.
 */
public interface TimerDecorator extends Timer {

  /** Returns the timer that measures the delays. */
  Timer delegate();

  /** Returns the virtual time that a timer is, or delegates to. */
  static Optional<VirtualTime> virtualTimeBehind(@Nullable Timer timer) {
    Timer source = timer instanceof TimerDecorator decorator ? decorator.delegate() : timer;
    return source instanceof VirtualTime time ? Optional.of(time) : Optional.empty();
  }
}
