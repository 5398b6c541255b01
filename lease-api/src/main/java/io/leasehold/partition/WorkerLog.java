package io.leasehold.partition;

import io.leasehold.LeaseDeniedException;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.partition.Registration;
import io.leasehold.internal.provider.FirstAttempt;
import io.leasehold.internal.singleton.StuckTask;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.partition.GroupView.Peer;
import io.leasehold.time.Timer;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A worker's log messages. One fault often affects all partitions, so repeats within ten seconds
 * are logged at DEBUG. Thread-safe, except for {@link #planned} and {@link #conflict}.
 */
final class WorkerLog {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Partitions.class);
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(10);

  private final String prefix;
  private final Timer timer;
  private final Set<String> recent = ConcurrentHashMap.newKeySet();
  private String problem = "";

  WorkerLog(String group, Timer timer) {
    this.prefix = "Partitions " + Quoted.text(group) + ": ";
    this.timer = timer;
  }

  /** Logs a change of this worker's share, and partitions that no worker has room for. */
  void planned(Plan before, Plan after) {
    int added = after.ownBeyond(before);
    int removed = before.ownBeyond(after);
    if (added + removed > 0) {
      LOGGER.log(
          Level.INFO,
          prefix
              + "%s assigned to this worker (+%s, -%s); workers: %s"
                  .formatted(after.own().length, added, removed, after.workers()));
    }
    report(
        after.unassigned() == 0
            ? ""
            : "%s unassigned, because every worker is at its cap; start more workers or raise maxPerWorker"
                .formatted(after.unassigned()));
  }

  void conflict(int count, Peer oldest) {
    Registration other = oldest.registration();
    report(
        "this worker holds nothing, because the oldest worker, %s, uses %s; give all workers the same count and version, or finish the deployment"
            .formatted(
                Quoted.text(oldest.id()),
                other == null
                    ? "another version"
                    : other.count() + " partitions instead of " + count));
  }

  private void report(String current) {
    if (!current.isEmpty() && !current.equals(problem)) {
      LOGGER.log(Level.WARNING, prefix + current);
    }
    problem = current;
  }

  void leaving(Plan plan) {
    LOGGER.log(
        Level.INFO, prefix + "leaving the group; " + plan.own().length + " to be handed over");
  }

  void duplicateId(String id) {
    LOGGER.log(
        Level.WARNING,
        prefix
            + "two workers of one provider have the id %s, so both run the same partitions; give each its own seed in random()"
                .formatted(Quoted.text(id)));
  }

  void unregistered() {
    LOGGER.log(
        Level.WARNING,
        prefix + "the worker's lease was lost; stopping all tasks and joining again");
  }

  /**
   * Reports a failed first attempt to join: the cluster or the connection may still be starting.
   */
  void joinDelayed(Throwable cause) {
    LOGGER.log(Level.INFO, prefix + "the worker " + FirstAttempt.describe(cause));
  }

  /** Logs a failed acquire with the cause's message, which names the remedy. */
  void acquireFailed(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof LeaseDeniedException) {
      LOGGER.log(
          limited(Level.ERROR, "denied"),
          prefix + "cannot work until it has the right: " + Quoted.line(message));
      return;
    }
    LOGGER.log(
        // Messages that differ only in the partition number count as repeats.
        limited(Level.WARNING, message.replaceAll("\\d", "")),
        prefix + "cannot acquire a lease, retrying: " + Quoted.line(message));
  }

  void taskEnded(int partition, @Nullable Throwable cause) {
    String text =
        "%sthe task of partition %s %s; it will be started again"
            .formatted(prefix, partition, cause == null ? "returned" : "failed");
    if (cause == null) {
      LOGGER.log(limited(Level.INFO, "returned"), text);
    } else {
      LOGGER.log(limited(Level.ERROR, cause.getClass().getName()), text, cause);
    }
  }

  void stopFailed(int partition, Throwable cause) {
    LOGGER.log(
        limited(Level.WARNING, "stopping " + cause.getClass().getName()),
        prefix + "the task of partition " + partition + " failed while stopping",
        cause);
  }

  void graceEnded(int partition, String why, boolean interrupted) {
    LOGGER.log(
        Level.WARNING,
        prefix
            + "the task of partition "
            + partition
            + " "
            + StuckTask.afterGrace(why, interrupted));
  }

  void stuck(int partition, Duration ttl) {
    LOGGER.log(
        Level.WARNING,
        prefix
            + "the task of partition %s is stuck: it was cancelled at least %s ago; %s"
                .formatted(partition, DurationText.of(ttl), StuckTask.REMEDY));
  }

  void breakerChanged(Breaker.State state) {
    String text =
        switch (state) {
          case HEALTHY -> "no longer failing; this worker accepts its full share";
          case FAILING -> "all tasks of this worker are failing; retrying";
          case OPEN ->
              "all tasks of this worker keep failing; leaving its partitions to the other workers until a later attempt succeeds. See the tasks' exceptions";
          case PROBING -> "trying a minimal share again";
        };
    LOGGER.log(state == Breaker.State.OPEN ? Level.WARNING : Level.INFO, prefix + text);
  }

  void adopting(int partition, @Nullable String planned) {
    LOGGER.log(
        limited(Level.WARNING, "adopting"),
        prefix
            + "adopting partition %s, which has been free for over a TTL%s"
                .formatted(
                    partition, planned == null ? "" : "; check worker " + Quoted.text(planned)));
  }

  void onProbation(String id) {
    LOGGER.log(
        limited(Level.INFO, "probation"),
        prefix
            + "worker %s may have restarted after a crash; it gets its share once it has stayed up"
                .formatted(Quoted.text(id)));
  }

  void watchRestarted() {
    LOGGER.log(
        Level.WARNING,
        prefix
            + "the watch has missed a change for a TTL; restarting it. Check for a full heap or a blocked callback executor");
  }

  void releaseFailed(Throwable cause) {
    LOGGER.log(
        limited(Level.WARNING, "release"),
        prefix + "a release was not confirmed, retrying: " + Quoted.line(String.valueOf(cause)));
  }

  void closeTimedOut(int tasks, Duration timeout) {
    String ttl = DurationText.of(timeout);
    LOGGER.log(
        Level.WARNING,
        prefix
            + (tasks == 0
                ? "all tasks have stopped, but the releases were not confirmed within " + ttl
                : "tasks still running at least %s after cancellation: %s; each partition is released when its task stops"
                    .formatted(ttl, tasks)));
  }

  private Level limited(Level level, String kind) {
    if (!recent.add(kind)) {
      return Level.DEBUG;
    }
    var _ = timer.schedule(QUIET_PERIOD, () -> recent.remove(kind));
    return level;
  }
}
