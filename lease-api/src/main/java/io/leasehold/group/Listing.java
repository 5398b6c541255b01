package io.leasehold.group;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.text.Causes;
import io.leasehold.partition.Partitions;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The result of one read of a group's source. It does not change once it is returned. */
final class Listing<T> {

  /**
   * @param revision the same as in the previous listing, unless the key's job must start again
   */
  record Entry<T>(T item, Schedule schedule, long revision) {}

  /** The keys that cannot run, with the reasons. */
  final SortedMap<String, String> faults = new TreeMap<>();

  private final Map<Integer, Map<String, Entry<T>>> partitions = new HashMap<>();
  private final GroupPlan<T> plan;
  private final long revision;

  Listing(GroupPlan<T> plan, long revision) {
    this.plan = plan;
    this.revision = revision;
  }

  /** Reads the source, and returns the listing that follows this one. Runs application code. */
  Listing<T> readNext() throws Exception {
    Listing<T> next = new Listing<>(plan, revision + 1);
    Iterable<? extends T> items = requireNonNull(plan.source().call(), "The source returned null");
    Instant now = plan.clock().instant();
    int position = 0;
    for (T item : items) {
      if (++position > JobGroup.KEYS_MAX) {
        throw new IllegalStateException(
            "The source has more than %s keys; split them among several groups"
                .formatted(JobGroup.KEYS_MAX));
      }
      next.add(item, position, this, now);
    }
    return next;
  }

  private void add(T item, int position, Listing<T> previous, Instant now) {
    String key;
    try {
      key = requireNonNull(plan.key().apply(item), "The key is null");
    } catch (Throwable failure) { // application code
      faults.put("(item " + position + ")", "has no key: " + Causes.line(failure));
      return;
    }
    Map<String, Entry<T>> entries =
        partitions.computeIfAbsent(partitionOf(key), _ -> new LinkedHashMap<>());
    Optional<String> fault = plan.names().faultIn(key);
    if (fault.isPresent()) {
      faults.put(key, fault.get());
    } else if (entries.remove(key) != null || faults.containsKey(key)) {
      faults.put(key, "is listed more than once");
    } else {
      try {
        entries.put(key, entry(item, previous.get(key), now));
      } catch (Throwable failure) { // application code
        faults.put(key, "has no schedule: " + Causes.line(failure));
      }
    }
  }

  private Entry<T> entry(T item, @Nullable Entry<T> before, Instant now) {
    Schedule schedule = requireNonNull(plan.schedule().apply(item), "The schedule is null");
    if (before != null && schedule.continues(before.schedule(), now)) {
      return new Entry<>(item, schedule, before.revision());
    }
    schedule.check(now);
    return new Entry<>(item, schedule, revision);
  }

  private int partitionOf(String key) {
    return Partitions.partitionOf(key, plan.partitions());
  }

  /** Returns the keys of a partition that can run. */
  Map<String, Entry<T>> of(int partition) {
    return partitions.getOrDefault(partition, Map.of());
  }

  @Nullable Entry<T> get(String key) {
    return of(partitionOf(key)).get(key);
  }

  /** Includes the keys that cannot run, as {@link #size} does. */
  boolean lists(String key) {
    return get(key) != null || faults.containsKey(key);
  }

  int size() {
    return faults.size() + valid();
  }

  int valid() {
    return partitions.values().stream().mapToInt(Map::size).sum();
  }
}
