package io.leasehold.partition;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** How long each partition has been free or held, and who may adopt a free one. Not thread-safe. */
final class Vacancies {

  private final WorkerClock clock;
  private final GroupView view;
  private final long[] changedAt;
  private final @Nullable String[] lastHolders;
  private long countedFrom;

  Vacancies(WorkerClock clock, GroupView view, int count) {
    this.clock = clock;
    this.view = view;
    this.changedAt = new long[count];
    this.lastHolders = new String[count];
  }

  /** Records that a partition was granted or freed. The {@link GroupView} must be updated first. */
  void changed(int partition) {
    if (partition < changedAt.length) {
      changedAt[partition] = clock.now();
      Holders.Grant grant = view.holders.grant(partition);
      if (grant != null) {
        lastHolders[partition] = grant.id();
      }
    }
  }

  /**
   * Resets the time for which each partition counts as free. Called while the view is unreliable or
   * no worker may start tasks.
   */
  void restart() {
    countedFrom = clock.now();
  }

  /** Returns the age of a partition's grant, or zero if it is free. */
  long heldFor(int partition) {
    return view.holders.isFree(partition) ? 0 : clock.since(changedAt[partition]);
  }

  boolean wasLastHeldBy(int partition, String id) {
    return id.equals(lastHolders[partition]);
  }

  /**
   * Returns the partitions that have been free for longer than a healthy worker needs to acquire
   * them, plus {@code margin} ticks.
   */
  IntStream overdue(long margin) {
    return view.holders.held() == changedAt.length
        ? IntStream.empty()
        : IntStream.range(0, changedAt.length).filter(it -> isOverdue(it, margin));
  }

  boolean isOverdue(int partition, long margin) {
    if (!view.holders.isFree(partition)) {
      return false;
    }
    String last = lastHolders[partition];
    long allowed = last != null && view.hasWorker(last) ? clock.grace : clock.ttl;
    return clock.since(Math.max(countedFrom, changedAt[partition])) > allowed + margin;
  }

  /**
   * Returns the overdue partitions that a worker may take, whatever the plan says. They are divided
   * evenly among the healthy workers, and after another half TTL any worker may take them.
   */
  IntStream adoptable(String id, List<String> healthy, Plan plan, long margin) {
    int rank = healthy.indexOf(id);
    return overdue(margin)
        .filter(partition -> !plan.isOwn(partition))
        .filter(partition -> {
          String planned = plan.workerOf(partition);
          int skipped = planned == null ? -1 : healthy.indexOf(planned);
          int adopters = healthy.size() - (skipped < 0 ? 0 : 1);
          int turn = skipped >= 0 && skipped < rank ? rank - 1 : rank;
          return (rank >= 0 && partition % adopters == turn)
              || isOverdue(partition, margin + clock.ttl / 2);
        });
  }

  /** Returns whether all partitions are free, and overdue by more than half a TTL. */
  boolean isAbandoned() {
    return view.holders.held() == 0 && overdue(clock.ttl / 2).count() == changedAt.length;
  }
}
