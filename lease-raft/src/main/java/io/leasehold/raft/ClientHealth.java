package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import java.util.Optional;

/**
 * The result of a remote client's health check.
 *
 * @param member the id of the connected member, if any
 * @param leader the id of the leader, if that member knows one
 * @param problem why the client cannot acquire or renew leases; empty if it can
 */
public record ClientHealth(
    Optional<String> member, Optional<String> leader, Optional<String> problem) {

  public ClientHealth {
    requireNonNull(member, "member");
    requireNonNull(leader, "leader");
    requireNonNull(problem, "problem");
  }

  /** Returns whether a quorum responded. Use this for a readiness probe. */
  public boolean serves() {
    return problem.isEmpty();
  }
}
