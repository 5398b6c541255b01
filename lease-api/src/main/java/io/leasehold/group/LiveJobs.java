package io.leasehold.group;

import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonStatistics;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A group's jobs that have not ended yet, and the totals of all its starts. Thread-safe. */
final class LiveJobs implements JobGroupStatistics {

  /** As in the alert for an ordinary job. */
  private static final Duration OVERDUE_MAX = Duration.ofMinutes(10);

  /** Null unless the group is started. */
  volatile @Nullable SourceReader<?> reader;

  private final Set<KeyJob<?>> live = new LinkedHashSet<>();
  private long earlierStarts;
  private long earlierFailures;

  synchronized void add(KeyJob<?> job) {
    live.add(job);
  }

  synchronized void remove(KeyJob<?> ended) {
    if (live.remove(ended)) {
      earlierStarts += ended.job.statistics().taskStarts();
      earlierFailures += ended.job.statistics().taskFailures();
    }
  }

  private synchronized List<KeyJob<?>> all() {
    return List.copyOf(live);
  }

  Stream<Singleton> singletons() {
    return all().stream().map(it -> it.job);
  }

  @Override
  public int keys() {
    SourceReader<?> current = reader;
    return current == null ? 0 : current.listing.valid();
  }

  @Override
  public Map<String, SingletonStatistics> jobs() {
    Map<String, SingletonStatistics> jobs = new HashMap<>();
    // The older of a key's two jobs has the lease.
    all().forEach(it -> jobs.putIfAbsent(it.key, it.job.statistics()));
    return Collections.unmodifiableMap(jobs);
  }

  @Override
  public Map<String, String> invalidKeys() {
    SourceReader<?> current = reader;
    return current == null ? Map.of() : Collections.unmodifiableMap(current.listing.faults);
  }

  @Override
  public List<String> failingKeys() {
    Stream<String> ofJobs =
        all().stream()
            .filter(it -> it.isRefused() || needsAttention(it.job.statistics()))
            .map(it -> it.key);
    return Stream.concat(ofJobs, invalidKeys().keySet().stream()).distinct().sorted().toList();
  }

  private static boolean needsAttention(SingletonStatistics job) {
    return job.failing() || job.stuck() || job.overdue().compareTo(OVERDUE_MAX) > 0;
  }

  @Override
  public boolean sourceFailing() {
    SourceReader<?> current = reader;
    return current != null && current.failing;
  }

  @Override
  public boolean sourceEmptied() {
    SourceReader<?> current = reader;
    return current != null && current.emptied;
  }

  @Override
  public synchronized long taskStarts() {
    return earlierStarts + singletons().mapToLong(it -> it.statistics().taskStarts()).sum();
  }

  @Override
  public synchronized long taskFailures() {
    return earlierFailures + singletons().mapToLong(it -> it.statistics().taskFailures()).sum();
  }
}
