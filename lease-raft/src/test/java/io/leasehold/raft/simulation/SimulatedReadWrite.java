package io.leasehold.raft.simulation;

import io.leasehold.LeaseSettings;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.raft.simulation.Violation.Rule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A read-write lease with twice as many reads as writes. */
final class SimulatedReadWrite implements SimulatedLock<SimulatedReadWrite.Access> {

  enum Access {
    READ,
    WRITE
  }

  private final World world;
  private final Duration ttl;
  private long greatestToken;

  SimulatedReadWrite(Deployment deployment) {
    this.world = deployment.world();
    this.ttl = deployment.plan().ttlMax();
  }

  @Override
  public Access anyRequest() {
    return world.anyOf(List.of(Access.READ, Access.READ, Access.WRITE));
  }

  @Override
  public CompletionStage<LeaseScope> acquire(SimulatedNode node, Access access, Duration maxWait) {
    LeaseSettings settings = LeaseSettings.of("catalog", "any", ttl);
    ReadWriteLease lease =
        ReadWriteLease.of(node.leases(), settings, node.process(), world.random());
    return access == Access.READ
        ? lease.acquireReadAsync(maxWait)
        : lease.acquireWriteAsync(maxWait);
  }

  @Override
  public void check(List<Hold<Access>> alive) {
    for (Hold<Access> hold : alive) {
      long token = hold.lease().fencingToken();
      if (hold.request() == Access.WRITE && alive.size() > 1) {
        throw new Violation(Rule.ADMISSION, "a writer is not alone: " + alive);
      }
      if (hold.request() == Access.WRITE && token < greatestToken) {
        throw new Violation(Rule.TOKEN_ORDER, hold + " follows token " + greatestToken);
      }
      greatestToken = Math.max(greatestToken, token);
    }
    if (alive.size() > 1) {
      world.count(Occurrence.RECIPE_READERS_SHARED);
    }
  }

  @Override
  public List<Access> capacity() {
    return List.of(Access.WRITE);
  }
}
