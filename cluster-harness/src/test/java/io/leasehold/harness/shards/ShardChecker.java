package io.leasehold.harness.shards;

import io.leasehold.harness.shards.ShardEvent.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the safety invariants of the shard example against the event logs of all processes, across
 * restarts.
 */
final class ShardChecker {

  private final List<String> violations = new ArrayList<>();

  /**
   * An interval during which a coordinator or region certainly held its lease.
   *
   * @param by the fencing token of that lease
   */
  private record Span(long by, long from, long to) {

    static Span at(long by, long at) {
      return new Span(by, at, at);
    }

    Span with(Span other) {
      return new Span(by, Math.min(from, other.from), Math.max(to, other.to));
    }
  }

  private ShardChecker() {}

  /**
   * Returns a description of each invariant violation.
   *
   * @param logs the events of each process, in the order logged
   */
  static List<String> violations(List<List<ShardEvent>> logs) {
    ShardChecker checker = new ShardChecker();
    checker.checkCoordinatorsDoNotOverlap(logs);
    checker.checkShardHostsDoNotOverlap(logs);
    checker.checkDecisionPrecedesAcceptance(logs);
    logs.forEach(checker::checkAcceptedTokensNeverDecrease);
    logs.forEach(checker::checkNoDecisionAfterStop);
    return checker.violations;
  }

  private void checkCoordinatorsDoNotOverlap(List<List<ShardEvent>> logs) {
    Map<Long, Span> tenures = new TreeMap<>();
    for (ShardEvent event : all(logs, Kind.COORDINATES, Kind.DECIDED)) {
      tenures.merge(event.coordinator(), Span.at(event.coordinator(), event.at()), Span::with);
    }
    requireDisjoint("coordinators", tenures.values());
  }

  private void checkShardHostsDoNotOverlap(List<List<ShardEvent>> logs) {
    Map<Long, Span> incarnations = new HashMap<>();
    for (ShardEvent event : all(logs, Kind.HOSTS, Kind.OBEYS, Kind.ACCEPTED)) {
      incarnations.merge(event.region(), Span.at(event.region(), event.at()), Span::with);
    }
    Map<String, Map<Long, Span>> shards = new TreeMap<>();
    for (ShardEvent event : all(logs, Kind.ACCEPTED)) {
      long incarnation = event.region();
      Span hosts =
          new Span(
              incarnation, event.at(), Objects.requireNonNull(incarnations.get(incarnation)).to);
      shards
          .computeIfAbsent(allocation(event).shard(), shard -> new TreeMap<>())
          .merge(incarnation, hosts, Span::with);
    }
    shards.forEach((shard, spans) -> requireDisjoint("regions with " + shard, spans.values()));
  }

  private void requireDisjoint(String what, Iterable<Span> spans) {
    List<Span> inOrder = new ArrayList<>();
    spans.forEach(inOrder::add);
    inOrder.sort(Comparator.comparingLong(Span::from).thenComparingLong(Span::to));
    @Nullable Span before = null;
    for (Span span : inOrder) {
      if (before != null && span.from < before.to) {
        violations.add("%s overlap: %s, %s".formatted(what, before, span));
      }
      before = before == null || span.to > before.to ? span : before;
    }
  }

  private void checkDecisionPrecedesAcceptance(List<List<ShardEvent>> logs) {
    Map<Allocation, Long> decided = new HashMap<>();
    for (ShardEvent event : all(logs, Kind.DECIDED)) {
      decided.merge(allocation(event), event.at(), Math::min);
    }
    for (ShardEvent event : all(logs, Kind.ACCEPTED)) {
      Long at = decided.get(allocation(event));
      if (at == null || at > event.at()) {
        violations.add("accepted without a prior decision: " + event);
      }
    }
  }

  private void checkAcceptedTokensNeverDecrease(List<ShardEvent> log) {
    Map<Long, Long> greatest = new HashMap<>();
    for (ShardEvent event : all(List.of(log), Kind.OBEYS, Kind.ACCEPTED)) {
      if (greatest.merge(event.region(), event.coordinator(), Math::max) > event.coordinator()) {
        violations.add("accepted a stale token: " + event);
      }
    }
  }

  private void checkNoDecisionAfterStop(List<ShardEvent> log) {
    Set<Long> ended = new HashSet<>();
    for (ShardEvent event : all(List.of(log), Kind.ENDED, Kind.DECIDED)) {
      if (event.kind() == Kind.ENDED) {
        ended.add(event.coordinator());
      } else if (ended.contains(event.coordinator())) {
        violations.add("decided after stopping: " + event);
      }
    }
  }

  private static List<ShardEvent> all(List<List<ShardEvent>> logs, Kind... kinds) {
    Set<Kind> wanted = Set.of(kinds);
    return logs.stream()
        .flatMap(List::stream)
        .filter(event -> wanted.contains(event.kind()))
        .toList();
  }

  private static Allocation allocation(ShardEvent event) {
    return Objects.requireNonNull(event.allocation());
  }
}
