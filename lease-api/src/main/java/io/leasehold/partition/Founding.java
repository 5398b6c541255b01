package io.leasehold.partition;

import java.time.Duration;
import java.util.List;

/**
 * Decides when a worker of a large new group temporarily stops watching the partitions. Otherwise
 * every grant would send an event to every worker, and that load would delay the grants.
 *
 * <p>The <i>founders</i> are the workers registered at the group's first grant. They all see that
 * grant at the same point of their watches, so they compute the same plan. Each then watches only
 * the workers' registrations and starts its share. Afterwards the founders read the partitions'
 * holders, staggered by rank. If their plans differ, some partitions stay free until that read.
 * Only {@link #isActive} is thread-safe.
 *
 * <p>Until a founder has read the holders:
 *
 * <ul>
 *   <li>It counts the other workers' partitions as unassigned, but does not report them as unowned.
 *   <li>When a worker joins or leaves, it assumes that every worker holds its assigned share. If
 *       some shares have not started yet, partitions can stay free or move a second time.
 *   <li>It neither adopts free partitions nor gives up its share. If it loses its registration, it
 *       starts no task.
 * </ul>
 */
final class Founding {

  /** The rate at which the whole group reads the holders. */
  private static final int LEASES_PER_SECOND = 100_000;

  /**
   * A founder that gets no grant for this long assumes that other workers hold the rest of its
   * share, and goes on to read the holders. The time exceeds an election or a slow commit, during
   * which the read would only add load.
   */
  private static final Duration STALL = Duration.ofSeconds(8);

  private enum Phase {
    UNDECIDED,
    ACQUIRING,
    READING,
    OVER
  }

  private final String id;
  private final int count;
  private final GroupView view;
  private final WorkerClock clock;
  private volatile Phase phase = Phase.UNDECIDED;
  private long fewestUnstarted = Long.MAX_VALUE;
  private long beganAt;
  private long progressAt;
  private long turnDelay;
  private long turnAt;

  Founding(String id, int count, GroupView view, WorkerClock clock) {
    this.id = id;
    this.count = count;
    this.view = view;
    this.clock = clock;
  }

  /**
   * Returns whether the worker becomes a founder now. Only the first call decides, at the worker's
   * first plan or the first holder that it sees.
   *
   * @param isNewGroup whether all partitions were free until now
   */
  boolean tryBegin(boolean isNewGroup) {
    if (phase != Phase.UNDECIDED) {
      return false;
    }
    List<String> ids = view.ranked().stream().map(GroupView.Ranked::id).toList();
    int rank = ids.indexOf(id);
    boolean founds = isNewGroup && rank >= 0 && mayBegin();
    turnDelay = clock.ticks(Duration.ofSeconds((long) rank * count).dividedBy(LEASES_PER_SECOND));
    beganAt = clock.now();
    phase = founds ? Phase.ACQUIRING : Phase.OVER;
    return founds;
  }

  /** Returns whether the group's first grant would make a registered worker a founder. */
  boolean mayBegin() {
    return phase == Phase.UNDECIDED
        && ColdStart.isLarge(count, view.ranked().size())
        && view.conflict().isEmpty()
        && !view.isHeldUnderOtherScheme();
  }

  /** Returns whether this worker is a founder that has not yet read all partitions' holders. */
  boolean isActive() {
    Phase current = phase;
    return current == Phase.ACQUIRING || current == Phase.READING;
  }

  /**
   * Records the progress on each tick. Schedules this founder's read of the holders once all tasks
   * of its share have started, or none has started for {@link #STALL}. The read first waits as long
   * again as the share took: an overloaded store serves the founders unevenly, and the reads of the
   * first ones would starve the rest.
   */
  void progressed(long unstarted) {
    if (unstarted < fewestUnstarted) {
      fewestUnstarted = unstarted;
      progressAt = clock.now();
    }
    if (phase == Phase.ACQUIRING
        && (unstarted == 0 || clock.since(progressAt) >= clock.ticks(STALL))) {
      phase = Phase.READING;
      long wholeTicks = Math.max(0, clock.since(beganAt) - 1);
      turnAt = clock.now() + wholeTicks + turnDelay;
    }
  }

  boolean mayRead() {
    return phase == Phase.READING && clock.now() >= turnAt;
  }

  void end() {
    phase = Phase.OVER;
  }
}
