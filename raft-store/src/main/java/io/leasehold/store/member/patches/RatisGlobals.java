package io.leasehold.store.member.patches;

import io.leasehold.Subscription;
import io.leasehold.store.logging.GrpcLogging;
import io.leasehold.store.logging.QueuedLogger;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutTimer;

/**
 * Configures Ratis' global state for use inside an application, and releases it when the last node
 * closes so that the class loader can be collected. Thread-safe.
 */
public final class RatisGlobals {

  private static final QueuedLogger LOG = QueuedLogger.of(RatisGlobals.class);

  private static final TimeDuration SECOND_RELEASE_DELAY =
      TimeDuration.valueOf(5, TimeUnit.SECONDS);

  private static final Set<Object> OPEN_NODES = new HashSet<>();

  private RatisGlobals() {}

  /** Applies the settings for a node, which closes the result after its server. */
  public static synchronized Subscription open() {
    GrpcLogging.hideStartupMessage();
    disableExit();
    UnreadableMessages.leaveOutOfLog();
    Object node = new Object();
    OPEN_NODES.add(node);
    return () -> close(node);
  }

  /** Ratis would exit the process if a port is in use or any thread has an uncaught exception. */
  private static void disableExit() {
    // Ratis replaces the default handler when ExitUtils is first loaded.
    Thread.UncaughtExceptionHandler ofApplication = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.setTerminateOnUncaughtException(false);
    ExitUtils.disableSystemExit();
    Thread.setDefaultUncaughtExceptionHandler(ofApplication);
  }

  private static synchronized void close(Object node) {
    if (OPEN_NODES.remove(node) && OPEN_NODES.isEmpty()) {
      UnreadableMessages.restoreLog();
      if (releaseTimers()) {
        scheduleSecondRelease();
      }
    }
  }

  /** A request that was in flight during the close can create a timer after the first release. */
  private static void scheduleSecondRelease() {
    try {
      TimeoutTimer.getInstance()
          .onTimeout(
              SECOND_RELEASE_DELAY,
              RatisGlobals::releaseTimersIfClosed,
              e -> LOG.debug("Cannot release Ratis' timers again", e));
    } catch (RuntimeException e) {
      LOG.debug("Cannot schedule the second release of Ratis' timers", e);
    }
    var _ = releaseTimers(); // Release the timer that scheduling the task has just created.
  }

  private static synchronized void releaseTimersIfClosed() {
    if (OPEN_NODES.isEmpty()) {
      var _ = releaseTimers();
    }
  }

  /**
   * Ratis never stops its request timers. Dropping its references is safe for other Ratis servers
   * in the JVM: a collected timer runs its pending tasks before its thread ends, and Ratis creates
   * new timers on demand.
   *
   * @return whether there was a timer
   */
  private static boolean releaseTimers() {
    boolean found = false;
    try {
      Field value = RatisNames.MEMOIZED_VALUE.asField();
      for (Object supplier : (List<?>) RatisNames.TIMERS.get(TimeoutTimer.getInstance())) {
        synchronized (supplier) {
          found |= value.get(supplier) != null;
          value.set(supplier, null);
        }
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.debug("Cannot release Ratis' timers; their daemon threads keep running", e);
    }
    return found;
  }
}
