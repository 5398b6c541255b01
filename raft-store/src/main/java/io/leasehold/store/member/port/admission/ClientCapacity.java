package io.leasehold.store.member.port.admission;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The remote clients of a cluster.
 *
 * @param members each member's connections; the limit is 0 without a client port
 * @param connections the connections of each identity
 */
public record ClientCapacity(List<Capacity> members, Map<String, Integer> connections) {

  /**
   * Warns if the clients would not fit after the member with the highest limit fails. With fewer
   * than three members or two client ports, no limit would help.
   */
  public Optional<String> warning() {
    var limits =
        members.stream().mapToInt(Capacity::limit).filter(limit -> limit > 0).summaryStatistics();
    int clients = members.stream().mapToInt(Capacity::used).sum();
    long places = limits.getSum() - limits.getMax();
    if (members.size() < 3 || limits.getCount() < 2 || clients <= places) {
      return Optional.empty();
    }
    return new TreeMap<>(connections)
        .entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .map(largest ->
                "only %s of the %s clients would fit after one member fails, and identity %s has %s connections; raise client-max-connections, or add members"
                    .formatted(places, clients, largest.getKey(), largest.getValue()));
  }
}
