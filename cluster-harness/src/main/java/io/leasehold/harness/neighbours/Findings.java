package io.leasehold.harness.neighbours;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The failures and latencies of the well-behaved clients since the last {@link #drain}.
 * Thread-safe.
 */
final class Findings {

  private final Map<String, List<String>> failures = new TreeMap<>();
  private final Map<String, Long> slowestNanos = new TreeMap<>();

  /**
   * @param failures for each kind of failure, its count and the first case
   * @param slowest the longest time of each kind of request
   */
  record Summary(List<String> failures, String slowest) {}

  synchronized void fail(String kind, String detail) {
    failures.computeIfAbsent(kind, _ -> new ArrayList<>()).add(detail);
  }

  synchronized void took(String request, long nanos) {
    slowestNanos.merge(request, nanos, Math::max);
  }

  synchronized Summary drain() {
    Summary summary =
        new Summary(
            failures.entrySet().stream()
                .map(kind ->
                    "%s: %s, first %s"
                        .formatted(
                            kind.getKey(), kind.getValue().size(), kind.getValue().getFirst()))
                .toList(),
            slowestNanos.entrySet().stream()
                .map(kind ->
                    kind.getKey() + " " + Duration.ofNanos(kind.getValue()).toMillis() + " ms")
                .collect(Collectors.joining(", ")));
    failures.clear();
    slowestNanos.clear();
    return summary;
  }
}
