package io.leasehold.group;

import io.leasehold.LeaseDeniedException;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.singleton.StuckTask;
import io.leasehold.internal.text.Causes;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A group's log messages. Its worker logs the moves, and its jobs log their ticks. Only {@link
 * #read} and {@link #readFailed} are not thread-safe.
 */
final class GroupLog {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(JobGroup.class);
  private static final int FAULTS_MAX = 20;

  /** A source that has worked gets a stack trace only after this many failed reads in a row. */
  private static final int LASTING_READS = 10;

  private final String prefix;
  private final Set<Class<?>> readFailures = new HashSet<>();

  /** The kinds of problem that were logged since the latest read. One often affects all keys. */
  private final Set<String> recent = ConcurrentHashMap.newKeySet();

  private boolean hasRead;
  private long failedReads;

  GroupLog(String group) {
    this.prefix = "Job group " + Quoted.text(group) + ": ";
  }

  void read(Listing<?> before, Listing<?> after) {
    recent.clear();
    if (!hasRead || !readFailures.isEmpty()) {
      LOGGER.log(Level.INFO, prefix + "has read its source; keys: " + after.size());
    }
    hasRead = true;
    readFailures.clear();
    failedReads = 0;
    if (after.size() == 0 && before.size() > 0) {
      LOGGER.log(Level.WARNING, prefix + "its source has become empty, so no tick starts");
    }
    List<Map.Entry<String, String>> faults =
        after.faults.entrySet().stream()
            .filter(it -> !before.faults.containsKey(it.getKey()))
            .toList();
    for (Map.Entry<String, String> fault : faults.subList(0, Math.min(faults.size(), FAULTS_MAX))) {
      LOGGER.log(
          Level.ERROR,
          "%skey %s %s; it runs no tick until you correct it in the source"
              .formatted(prefix, Quoted.text(fault.getKey()), fault.getValue()));
    }
    if (faults.size() > FAULTS_MAX) {
      LOGGER.log(Level.ERROR, prefix + (faults.size() - FAULTS_MAX) + " more keys are invalid");
    }
  }

  void readFailed(Throwable cause, int known) {
    boolean lasts = ++failedReads == LASTING_READS;
    if (readFailures.add(cause.getClass()) || lasts) {
      String effect =
          hasRead ? "the " + known + " known keys go on" : "it joins after its first read";
      LOGGER.log(
          Level.WARNING,
          "%scannot read its source, and retries; %s: %s"
              .formatted(prefix, effect, Causes.line(cause)),
          lasts || !hasRead ? cause : null);
    }
  }

  /**
   * @param problem completes "the job of key K"
   */
  void jobFailed(String key, String problem, Throwable cause) {
    Level level = cause instanceof LeaseDeniedException ? Level.ERROR : Level.WARNING;
    LOGGER.log(
        recent.add(problem + cause.getClass()) ? level : Level.DEBUG,
        "%sthe job of key %s %s: %s"
            .formatted(prefix, Quoted.text(key), problem, Causes.line(cause)));
  }

  void cannotJoin(Throwable cause) {
    LOGGER.log(Level.ERROR, prefix + "cannot join, and retries: " + Causes.line(cause));
  }

  void stuck(String key, Duration ttl) {
    LOGGER.log(
        Level.WARNING,
        "%sthe tick of key %s is stuck: it was cancelled at least %s ago; %s"
            .formatted(prefix, Quoted.text(key), DurationText.of(ttl), StuckTask.REMEDY));
  }

  void closeTimedOut(Duration ttl) {
    LOGGER.log(
        Level.WARNING,
        "%sa tick is still running at least %s after cancellation, or a release was not confirmed; each lease is released when its tick stops"
            .formatted(prefix, DurationText.of(ttl)));
  }
}
