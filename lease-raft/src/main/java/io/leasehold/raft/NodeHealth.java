package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import io.leasehold.store.StoreStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The result of a node's health check.
 *
 * @param state the overall state
 * @param reasons causes with their remedies; empty if the node is ready. Of the node's own
 *     warnings, only the most urgent is listed, so fixing one can reveal another
 * @param status the replica's status at the time of the check
 */
public record NodeHealth(State state, List<String> reasons, StoreStatus status) {

  /** The overall state of a node. */
  public enum State {
    /** The node serves requests and knows of no problem. */
    READY,
    /** The node serves requests, but it or another member needs attention. */
    DEGRADED,
    /** The node cannot acquire or renew leases. */
    NOT_SERVING
  }

  public NodeHealth {
    requireNonNull(state, "state");
    reasons = List.copyOf(reasons);
    requireNonNull(status, "status");
    if (reasons.isEmpty() != (state == State.READY)) {
      throw new IllegalArgumentException(
          "reasons must be empty exactly when the state is READY: " + state + " " + reasons);
    }
  }

  /** Returns whether the node can serve requests. Use this for a readiness probe. */
  public boolean serves() {
    return state != State.NOT_SERVING;
  }

  /**
   * Returns whether the replica has failed and needs a process restart. Use this for a liveness
   * probe. It is false if the node is waiting for a quorum, is waiting to be added or has been
   * removed, since a restart would not help.
   */
  public boolean needsRestart() {
    return status.failure().isPresent() && !status.dismissed();
  }

  /** Returns all reasons as one string; empty if the node is ready. */
  public String reason() {
    return String.join("; ", reasons);
  }

  /**
   * Derives the health from local status only, without contacting a quorum.
   *
   * @hidden
   */
  @Internal
  public static NodeHealth of(StoreStatus status) {
    return withWarnings(status, reasonNotToServe(status));
  }

  /**
   * Adds the result of a quorum check, unless the node has stopped, which is the real cause.
   *
   * @hidden
   */
  @Internal
  public static NodeHealth of(StoreStatus status, Optional<String> noQuorum) {
    return noQuorum.isEmpty() || status.failure().isPresent()
        ? of(status)
        : withWarnings(status, noQuorum);
  }

  private static NodeHealth withWarnings(StoreStatus status, Optional<String> no) {
    List<String> reasons = new ArrayList<>();
    no.ifPresent(reasons::add);
    status.warning().ifPresent(reasons::add);
    new TreeMap<>(status.memberWarnings())
        .forEach((member, warning) -> reasons.add("member " + member + " " + warning));
    State serving = reasons.isEmpty() ? State.READY : State.DEGRADED;
    return new NodeHealth(no.isPresent() ? State.NOT_SERVING : serving, reasons, status);
  }

  private static Optional<String> reasonNotToServe(StoreStatus now) {
    if (now.failure().isPresent()) {
      return Optional.of("this node has stopped serving: " + now.failure().get());
    }
    if (now.waitsFor().isPresent()) {
      return Optional.of("this node is not serving yet: " + now.waitsFor().get());
    }
    if (now.leader().isEmpty()) {
      return Optional.of(
          "no leader is known: %s is waiting for a majority of its %s members; check that they are running and reachable"
              .formatted(now.node(), now.members().size()));
    }
    return Optional.empty();
  }
}
