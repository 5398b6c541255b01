package io.leasehold.partition;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The holder of each partition. A worker's partitions share one entry, so that a plan finds their
 * ranks without a lookup per partition. Only {@link #grant} is thread-safe.
 */
final class Holders {

  record Grant(String id, long token) {}

  private static final class Entry {
    final String id;
    int partitions;
    int rank;

    Entry(String id) {
      this.id = id;
    }
  }

  private final AtomicReferenceArray<@Nullable Grant> grants;
  private final @Nullable Entry[] byPartition;
  private final Map<String, Entry> byId = new HashMap<>();
  private int held;

  Holders(int count) {
    this.grants = new AtomicReferenceArray<>(count);
    this.byPartition = new Entry[count];
  }

  /** Records a holder, or null for a free partition, and returns the previous one. */
  @Nullable String put(int partition, @Nullable String id, long token) {
    Entry previous = byPartition[partition];
    if (previous != null) {
      held--;
      if (--previous.partitions == 0) {
        byId.remove(previous.id);
      }
    }
    Entry next = id == null ? null : byId.computeIfAbsent(id, Entry::new);
    if (next != null) {
      held++;
      next.partitions++;
    }
    byPartition[partition] = next;
    grants.set(partition, next == null ? null : new Grant(next.id, token));
    return previous == null ? null : previous.id;
  }

  @Nullable Grant grant(int partition) {
    return grants.get(partition);
  }

  boolean isFree(int partition) {
    return byPartition[partition] == null;
  }

  int heldBy(String id) {
    Entry entry = byId.get(id);
    return entry == null ? 0 : entry.partitions;
  }

  int held() {
    return held;
  }

  /**
   * Returns the position of each partition's holder in a list of ids. It is {@link
   * Assignment#NOBODY} if the partition is free, or its holder is unlisted or {@code ignored}.
   */
  int[] ranks(List<String> ids, String ignored) {
    byId.values().forEach(entry -> entry.rank = Assignment.NOBODY);
    for (int rank = 0; rank < ids.size(); rank++) {
      Entry entry = byId.get(ids.get(rank));
      if (entry != null && !entry.id.equals(ignored)) {
        entry.rank = rank;
      }
    }
    int[] ranks = new int[byPartition.length];
    for (int partition = 0; partition < ranks.length; partition++) {
      Entry entry = byPartition[partition];
      ranks[partition] = entry == null ? Assignment.NOBODY : entry.rank;
    }
    return ranks;
  }
}
