package io.leasehold.raft.simulation;

import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.ClientDriver.ValidGrant;
import io.leasehold.raft.simulation.Violation.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks, after every step, the grants that nodes consider valid. */
final class HolderInvariants {

  /** The strand's longest head start, with room for a changing clock rate and scheduling delays. */
  private static final long LOSS_DELAY_NANOS_MAX = 1_000_000_000L;

  private final World world;
  private final GrantHistory history;
  private final List<SimulatedNode> nodes;
  private final Map<GrantKey, GrantState> states = new HashMap<>();
  private List<GrantState> alive = new ArrayList<>();
  private List<GrantState> seen = new ArrayList<>();
  private long step;

  HolderInvariants(World world, GrantHistory history, List<SimulatedNode> nodes) {
    this.world = world;
    this.history = history;
    this.nodes = nodes;
  }

  /** Identifies a grant in one incarnation of a node. Tokens are unique across the store. */
  private record GrantKey(String node, int incarnation, long token) {}

  private static final class GrantState {
    boolean ended;
    boolean delivered;
    boolean released;
    boolean closed;
    int losses;
    long seenAtStep;
    long endedNanos;

    boolean needsLossReport() {
      return delivered && !released && !closed && losses == 0;
    }
  }

  /** Checks every grant that a node currently considers valid. */
  void check() {
    step++;
    for (SimulatedNode node : nodes) {
      if (node.isUp()) {
        for (ValidGrant valid : node.holder().validGrants()) {
          GrantState state = state(node, valid.token());
          if (!node.isAsleep()) {
            check(node, valid, state);
          }
          state.seenAtStep = step;
          seen.add(state);
        }
      }
    }
    for (GrantState state : alive) {
      state.ended |= state.seenAtStep != step;
      state.endedNanos = world.nanos();
    }
    List<GrantState> former = alive;
    alive = seen;
    seen = former;
    seen.clear();
  }

  private void check(SimulatedNode node, ValidGrant valid, GrantState state) {
    boolean isHolder =
        history.current(valid.name()).filter(period -> period.token == valid.token()).isPresent();
    if (!isHolder) {
      throw new Violation(
          Rule.EXCLUSION,
          "%s considers '%s' the holder of %s with token %d, but the log has %s"
              .formatted(
                  node.name(),
                  valid.owner(),
                  valid.name(),
                  valid.token(),
                  history
                      .current(valid.name())
                      .map(period -> "'" + period.holder.owner() + "' with " + period.token)
                      .orElse("no holder")));
    }
    if (state.ended) {
      throw new Violation(
          Rule.LATCH, "%s considers token %d valid again".formatted(node.name(), valid.token()));
    }
    if (state.released) {
      throw new Violation(
          Rule.RELEASED,
          "%s considers token %d valid after its release".formatted(node.name(), valid.token()));
    }
  }

  private GrantState state(SimulatedNode node, long token) {
    return states.computeIfAbsent(
        new GrantKey(node.name(), node.incarnation(), token), _ -> new GrantState());
  }

  private Optional<GrantState> known(SimulatedNode node, long token) {
    return Optional.ofNullable(states.get(new GrantKey(node.name(), node.incarnation(), token)));
  }

  /** Records that an acquire returned true with this token. */
  void delivered(SimulatedNode node, long token) {
    state(node, token).delivered = true;
  }

  /** Records that the user released a grant that it considered valid. */
  void released(SimulatedNode node, long token) {
    state(node, token).released = true;
  }

  /** Records that the node is closing, which releases all of its grants. */
  void closing(SimulatedNode node) {
    states.forEach((key, state) -> state.closed |= key.node().equals(node.name()));
  }

  /** Records and checks a call of a loss handler. */
  void lost(SimulatedNode node, LeaseLost lost) {
    Optional<GrantState> known = known(node, lost.fencingToken());
    if (known.isEmpty() && lost.reason() == LeaseLost.Reason.UNREACHABLE) {
      throw new Violation(
          Rule.HONEST_GRANT,
          "loss reported on %s for a grant that was never valid: %s".formatted(node.name(), lost));
    }
    // The grant may be unknown here, because the store can end it in the step in which it began.
    GrantState state = state(node, lost.fencingToken());
    if (state.released) {
      throw new Violation(
          Rule.LOSS_ONCE, "loss reported on %s after the release: %s".formatted(node.name(), lost));
    }
    long delayNanos = Math.min(world.nanos() - state.endedNanos, node.process().runningNanos());
    if (state.ended && !state.closed && delayNanos > LOSS_DELAY_NANOS_MAX) {
      throw new Violation(
          Rule.LOSS_IN_TIME,
          "loss reported %d ns late on %s: %s".formatted(delayNanos, node.name(), lost));
    }
    state.losses++;
    if (state.losses > 1) {
      throw new Violation(
          Rule.LOSS_ONCE, "loss reported twice on %s: %s".formatted(node.name(), lost));
    }
  }

  /** Discards the grants of a terminated process, which can no longer report losses. */
  void ended(SimulatedNode node) {
    states
        .keySet()
        .removeIf(key -> key.node().equals(node.name()) && key.incarnation() == node.incarnation());
  }

  /**
   * Checks, once the run has settled, that every lost grant and no live grant was reported lost.
   */
  void checkSettled() {
    Set<Long> valid = new HashSet<>();
    nodes.forEach(node -> node.holder().validGrants().forEach(hold -> valid.add(hold.token())));
    states.forEach((key, state) -> {
      boolean isValid = valid.contains(key.token());
      if (state.needsLossReport() && !isValid) {
        throw new Violation(
            Rule.LOSS_ONCE,
            "the loss of token %d on %s was never reported".formatted(key.token(), key.node()));
      }
      if (isValid && state.losses > 0) {
        throw new Violation(
            Rule.LOSS_ONCE,
            "the loss of token %d on %s was reported, but the grant is still valid"
                .formatted(key.token(), key.node()));
      }
    });
  }
}
