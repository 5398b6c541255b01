package io.leasehold.singleton;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseException;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.provider.FirstAttempt;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.internal.singleton.StuckTask;
import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A singleton's log messages. Not thread-safe. */
final class SingletonLog implements SingletonListener {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  private final String name;

  /** Types of the failures logged since the task last started. */
  private final List<Class<?>> logged = new ArrayList<>();

  private boolean isFirstAttempt = true;

  /**
   * @param name the lease name
   */
  SingletonLog(String name) {
    this.name = name;
  }

  /**
   * Logs every denial, and each other type of failure once, so that an earlier timeout does not
   * hide a rejection. A failed first attempt is expected: the cluster or the connection may still
   * be starting.
   */
  @Override
  public void acquireFailed(Throwable cause) {
    if (cause instanceof LeaseDeniedException) {
      LOGGER.log(
          System.Logger.Level.ERROR,
          "Singleton " + name + " cannot run until it has the right: " + cause.getMessage());
      return;
    }
    String text =
        "Singleton " + name + " cannot compete for its lease, retrying: " + cause.getMessage();
    boolean expected = cause instanceof LeaseException;
    if (expected && isFirstAttempt) {
      LOGGER.log(
          System.Logger.Level.INFO, "Singleton " + name + " " + FirstAttempt.describe(cause));
    } else if (!logged.contains(cause.getClass())) {
      logged.add(cause.getClass());
      LOGGER.log(System.Logger.Level.WARNING, text, expected ? null : cause);
    }
    isFirstAttempt = false;
  }

  @Override
  public void sharesGrant() {
    LOGGER.log(
        System.Logger.Level.WARNING,
        "Two singletons named {0} have the same provider and owner, so one waits while the other holds the lease; give them separate names if both should run",
        name);
  }

  @Override
  public void granted(long token) {
    isFirstAttempt = false;
    logged.clear();
    LOGGER.log(
        System.Logger.Level.INFO,
        "Singleton {0} started on this node with token {1}",
        name,
        "" + token);
  }

  @Override
  public void cancelled(String why) {
    LOGGER.log(System.Logger.Level.INFO, "Singleton {0} is stopping on this node: {1}", name, why);
  }

  @Override
  public void graceEnded(String why, boolean interrupted) {
    LOGGER.log(
        System.Logger.Level.WARNING,
        "The task of singleton " + name + " " + StuckTask.afterGrace(why, interrupted));
  }

  @Override
  public void stuck(Duration ttl) {
    LOGGER.log(
        System.Logger.Level.WARNING,
        "The task of singleton %s is stuck: it was cancelled at least %s ago; %s"
            .formatted(name, DurationText.of(ttl), StuckTask.REMEDY));
  }

  @Override
  public void ended(boolean cancelled, @Nullable Throwable cause) {
    if (cancelled) {
      if (cause != null) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            "The task of singleton " + name + " failed while stopping",
            cause);
      }
    } else if (cause == null) {
      LOGGER.log(
          System.Logger.Level.INFO,
          "The task of singleton {0} has ended; releasing the lease",
          name);
    } else {
      LOGGER.log(
          System.Logger.Level.ERROR,
          "The task of singleton " + name + " failed; releasing the lease",
          cause);
    }
  }

  @Override
  public void releaseFailed(Throwable cause) {
    LOGGER.log(
        System.Logger.Level.WARNING,
        "Lease release of singleton {0} was not confirmed: {1}",
        name,
        String.valueOf(cause));
  }
}
