package io.leasehold.raft.simulation;

import io.leasehold.LeaseEvent;
import io.leasehold.raft.simulation.Violation.Rule;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Watches all leases from one incarnation of a node. */
final class Observer {

  private final World world;
  private final SimulatedNode node;
  private final Map<String, Long> held = new TreeMap<>();

  Observer(World world, SimulatedNode node) {
    this.world = world;
    this.node = node;
    var _ = node.holder().inspector().watchAll(this::onEvent);
  }

  private void onEvent(LeaseEvent event) {
    world.log(() -> "observer on %s sees %s".formatted(node.name(), event));
    switch (event.kind()) {
      case CURRENT -> held.put(event.name(), event.fencingToken());
      case GRANTED -> granted(event);
      case FREE -> held.remove(event.name());
      case RELEASED, EXPIRED, TAKEN_OVER -> held.remove(event.name(), event.fencingToken());
      case REVOKED -> {}
    }
  }

  private void granted(LeaseEvent event) {
    Long former = held.put(event.name(), event.fencingToken());
    if (former != null && former >= event.fencingToken()) {
      world.fail(
          new Violation(
              Rule.INSPECTION, "%s saw %s after token %d".formatted(node.name(), event, former)));
    }
  }

  /** Checks, once the run has settled, that the observer has seen the final state. */
  void checkSettled(GrantHistory history) {
    for (String name : history.leases()) {
      Long now = history.current(name).map(period -> period.token).orElse(null);
      if (!Objects.equals(now, held.get(name))) {
        throw new Violation(
            Rule.INSPECTION,
            "the observer on %s last saw %s with token %s, but the log has %s"
                .formatted(node.name(), name, held.get(name), now));
      }
    }
  }
}
