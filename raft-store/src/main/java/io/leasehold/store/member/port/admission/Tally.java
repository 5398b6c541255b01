package io.leasehold.store.member.port.admission;

import io.leasehold.store.config.Resource;
import io.leasehold.store.core.Event;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Counts by identity and resource. A count of zero takes no memory. Not thread-safe. */
public final class Tally {

  private final Map<Resource, Column> columns = new EnumMap<>(Resource.class);

  private static final class Column {
    final Map<String, Integer> counts = new HashMap<>();
    int total;
  }

  public Tally() {
    for (Resource resource : Resource.values()) {
      columns.put(resource, new Column());
    }
  }

  private Column column(Resource resource) {
    return Objects.requireNonNull(columns.get(resource));
  }

  void add(String identity, Resource resource, int change) {
    Column column = column(resource);
    column.total += change;
    if (column.counts.merge(identity, change, Integer::sum) == 0) {
      column.counts.remove(identity);
    }
  }

  /** Counts for the identity in a session's node name. A member's own sessions have none. */
  public void addForNode(String node, Resource resource, int change) {
    int slash = node.indexOf('/');
    if (slash > 0) {
      add(node.substring(0, slash), resource, change);
    }
  }

  void addAll(Tally other) {
    other.columns.forEach((resource, column) ->
        column.counts.forEach((identity, count) -> add(identity, resource, count)));
  }

  void apply(Event event) {
    String node = event.holder().node();
    switch (event) {
      case Event.Granted _ -> addForNode(node, Resource.LEASES, 1);
      case Event.Released _, Event.Expired _, Event.TakenOver _ ->
          addForNode(node, Resource.LEASES, -1);
      case Event.Revoked revoked when revoked.freed() -> addForNode(node, Resource.LEASES, -1);
      case Event.SessionOpened _ -> addForNode(node, Resource.SESSIONS, 1);
      case Event.SessionEnded _ -> addForNode(node, Resource.SESSIONS, -1);
      case Event.Revoked _, Event.Skipped _ -> {}
    }
  }

  /** Never negative, although a release can be counted before a recount has found its lease. */
  int get(String identity, Resource resource) {
    return Math.max(0, column(resource).counts.getOrDefault(identity, 0));
  }

  int total(Resource resource) {
    return column(resource).total;
  }

  public Set<String> identities() {
    Set<String> all = new HashSet<>();
    columns.values().forEach(column -> all.addAll(column.counts.keySet()));
    return all;
  }
}
