package io.leasehold.partition;

import io.leasehold.partition.GroupView.Ranked;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An {@link Assignment} in terms of worker ids, as one worker computed it. Immutable. */
final class Plan {

  /** Assigns nothing. */
  static final Plan NONE = new Plan(List.of(), new int[0], 0);

  private final List<String> ids;
  private final int[] ranks;
  private final BitSet own = new BitSet();
  private final int unassigned;

  private Plan(List<String> ids, int[] ranks, int ownRank) {
    this.ids = ids;
    this.ranks = ranks;
    int withoutRoom = 0;
    for (int partition = 0; partition < ranks.length; partition++) {
      if (ranks[partition] == ownRank) {
        own.set(partition);
      } else if (ranks[partition] == Assignment.NOBODY) {
        withoutRoom++;
      }
    }
    this.unassigned = withoutRoom;
  }

  /**
   * Computes the plan.
   *
   * @param held the partitions that this worker's tasks hold; more current than {@code holders}
   */
  static Plan of(List<Ranked> workers, Holders holders, String ownId, List<Integer> held) {
    List<String> ids = workers.stream().map(Ranked::id).toList();
    int ownRank = ids.indexOf(ownId);
    int[] current = holders.ranks(ids, ownId);
    held.forEach(partition -> current[partition] = ownRank);
    return new Plan(ids, Assignment.plan(current, caps(workers)), ownRank);
  }

  /** Computes the next plan, assuming that all partitions are held as this plan assigns them. */
  Plan next(List<Ranked> workers, String ownId) {
    List<String> nextIds = workers.stream().map(Ranked::id).toList();
    // For a worker that has left, indexOf returns -1, which is NOBODY.
    int[] nextRanks = ids.stream().mapToInt(nextIds::indexOf).toArray();
    int[] current =
        IntStream.of(ranks).map(it -> it == Assignment.NOBODY ? it : nextRanks[it]).toArray();
    return new Plan(nextIds, Assignment.plan(current, caps(workers)), nextIds.indexOf(ownId));
  }

  private static int[] caps(List<Ranked> workers) {
    return workers.stream().mapToInt(it -> it.registration().cap()).toArray();
  }

  List<String> ids() {
    return ids;
  }

  /** Returns the id of a partition's intended worker, or null. */
  @Nullable String workerOf(int partition) {
    return partition >= ranks.length || ranks[partition] == Assignment.NOBODY
        ? null
        : ids.get(ranks[partition]);
  }

  boolean isOwn(int partition) {
    return own.get(partition);
  }

  IntStream ownStream() {
    return own.stream();
  }

  int[] own() {
    return own.stream().toArray();
  }

  /** Returns how many of this worker's partitions the other plan does not give it. */
  int ownBeyond(Plan other) {
    return (int) own.stream().filter(partition -> !other.isOwn(partition)).count();
  }

  int workers() {
    return ids.size();
  }

  /** Returns the number of partitions for which no worker has room. */
  int unassigned() {
    return unassigned;
  }
}
