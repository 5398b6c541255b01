package io.leasehold.raft.internal.runtime;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.SuspendDetector;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Selects the clock for deadlines. {@code System.nanoTime} includes process pauses, but on Linux
 * and macOS it excludes machine suspends. On Linux, this class therefore uses the boot time clock.
 * Elsewhere, a {@link SuspendDetector} ends all grants after a suspend.
 */
public final class SystemClocks {

  private static final Optional<Ticker> BOOT_TIME = BootTimeTicker.open();
  private static final SharedTimer SHARED =
      new SharedTimer(
          () -> SharedTimer.Running.onThread("lease-remote-timer"), (_, _) -> Optional.empty());
  private static final SharedTimer DEADLINES =
      new SharedTimer(() -> DeadlineThread.start(ticker()), SystemClocks::detectSuspends);

  private SystemClocks() {}

  public static Ticker ticker() {
    return BOOT_TIME.orElse(System::nanoTime);
  }

  /** Starts a detector if the ticker excludes suspends. */
  private static Optional<Subscription> detectSuspends(Timer timer, Consumer<String> onSuspend) {
    if (BOOT_TIME.isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        SuspendDetector.start(timer, suspend -> onSuspend.accept(suspend.description())));
  }

  /**
   * Opens a timer on the thread that all remote clients in this class loader share.
   *
   * @param onFatalError receives an {@link Error} from one of this timer's tasks
   */
  public static SharedTimer.Share sharedTimer(Consumer<Throwable> onFatalError) {
    return SHARED.open(onFatalError);
  }

  /**
   * Opens the timer of a {@link Backstop}, on the thread that all providers share. That thread also
   * detects suspends.
   */
  public static SharedTimer.Share deadlineTimer() {
    return DEADLINES.open(_ -> {});
  }
}
