package io.leasehold.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** One store's rounds in one scenario. */
final class Series {

  private final String store;
  private final Map<Integer, Sample> samples = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();
  private long failures;

  Series(String store) {
    this.store = store;
  }

  /** Records a round, replacing an earlier attempt. The failures of every attempt count. */
  void add(int round, Sample sample) {
    samples.put(round, sample);
    if (failures == 0 && sample.failures() > 0) {
      note(sample.error());
    }
    failures += sample.failures();
  }

  void note(String text) {
    notes.add(text);
  }

  Estimate estimate(ToDoubleFunction<Sample> metric) {
    return Estimate.of(samples.values().stream().mapToDouble(metric).toArray());
  }

  /** This store's metric divided by another's, round by round, over the rounds that both have. */
  Estimate ratioTo(Series other, ToDoubleFunction<Sample> metric) {
    return Estimate.of(
        samples.entrySet().stream()
            .mapToDouble(own -> {
              Sample paired = other.samples.get(own.getKey());
              return paired == null
                  ? Double.NaN
                  : metric.applyAsDouble(own.getValue()) / metric.applyAsDouble(paired);
            })
            .toArray());
  }

  /** The 99th percentile of all rounds together, since a median of rounds would hide pauses. */
  double p99Millis() {
    Histogram all = new Histogram(3);
    samples.values().forEach(sample -> all.add(sample.acquires()));
    return all.getTotalCount() == 0 ? Double.NaN : all.getValueAtPercentile(99) / 1e6;
  }

  String store() {
    return store;
  }

  int rounds() {
    return samples.size();
  }

  long failures() {
    return failures;
  }

  List<String> notes() {
    return List.copyOf(notes);
  }
}
