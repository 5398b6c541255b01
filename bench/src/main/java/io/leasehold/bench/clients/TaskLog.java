package io.leasehold.bench.clients;

import io.leasehold.time.Ticker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records where each partition's task runs, as the tasks themselves report it. Thread-safe. */
final class TaskLog {

  private final int partitions;
  private final Ticker ticker;
  private final Map<Integer, String> running = new HashMap<>();
  private final Map<Integer, Long> endedNanos = new HashMap<>();
  private final Map<String, Integer> loads = new HashMap<>();
  private final List<Long> gapNanos = new ArrayList<>();
  private int starts;
  private int overlaps;

  /**
   * The task starts of one period.
   *
   * @param gapNanos the times from a task's end to its successor's start, in ascending order
   */
  record Period(int starts, List<Long> gapNanos) {

    /** Returns a nearest-rank percentile of the gaps, or NaN if there are none. */
    double gapMillis(int percentile) {
      int rank = (gapNanos.size() * percentile + 99) / 100;
      return rank == 0 ? Double.NaN : gapNanos.get(rank - 1) / 1e6;
    }
  }

  TaskLog(int partitions, Ticker ticker) {
    this.partitions = partitions;
    this.ticker = ticker;
  }

  synchronized void started(int partition, String worker) {
    String other = running.put(partition, worker);
    if (other != null) {
      overlaps++;
      loads.merge(other, -1, Integer::sum);
    }
    loads.merge(worker, 1, Integer::sum);
    starts++;
    Long ended = endedNanos.remove(partition);
    if (ended != null) {
      gapNanos.add(ticker.nanos() - ended);
    }
  }

  synchronized void ended(int partition, String worker) {
    if (running.remove(partition, worker)) {
      loads.merge(worker, -1, Integer::sum);
      endedNanos.put(partition, ticker.nanos());
    }
  }

  /** Ends the tasks of a worker that can no longer report. */
  synchronized void killed(String worker) {
    Set.copyOf(running.keySet()).forEach(partition -> ended(partition, worker));
  }

  synchronized int load(String worker) {
    return loads.getOrDefault(worker, 0);
  }

  /** Returns whether these workers run all partitions, with loads that differ by at most one. */
  synchronized boolean isBalanced(Collection<String> workers) {
    var summary = workers.stream().mapToInt(this::load).summaryStatistics();
    return summary.getSum() == partitions && summary.getMax() - summary.getMin() <= 1;
  }

  /** Returns the number of tasks that started while their partition ran elsewhere. */
  synchronized int overlaps() {
    return overlaps;
  }

  /** Returns the starts since the previous call. */
  synchronized Period takePeriod() {
    Period period = new Period(starts, gapNanos.stream().sorted().toList());
    starts = 0;
    gapNanos.clear();
    return period;
  }
}
