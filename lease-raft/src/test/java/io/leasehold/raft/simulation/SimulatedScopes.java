package io.leasehold.raft.simulation;

import io.leasehold.lock.LeaseScope;
import io.leasehold.raft.simulation.Violation.Rule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Simulates scopes that hold several leases. Each request draws three lease names at random from a
 * pool of four, so the order varies and a name may repeat.
 */
final class SimulatedScopes implements SimulatedLock<List<String>> {

  private static final List<String> NAMES = List.of("a", "b", "c", "d");

  private final World world;
  private final GrantHistory history;
  private final Duration ttl;

  SimulatedScopes(Deployment deployment) {
    this.world = deployment.world();
    this.history = deployment.history();
    this.ttl = deployment.plan().ttlMax();
  }

  @Override
  public List<String> anyRequest() {
    return Stream.generate(() -> world.anyOf(NAMES)).limit(3).toList();
  }

  @Override
  public CompletionStage<LeaseScope> acquire(
      SimulatedNode node, List<String> names, Duration maxWait) {
    return LeaseScope.acquireAllAsync(
        node.leases(), names, ttl, maxWait, node.process(), world.random());
  }

  /**
   * Checks that each live scope has the current grant of all its names, which implies that no two
   * share a name.
   */
  @Override
  public void check(List<Hold<List<String>>> alive) {
    for (Hold<List<String>> hold : alive) {
      for (String name : hold.request()) {
        long token = ((LeaseScope) hold.lease()).fencingToken(name);
        if (history.current(name).filter(period -> period.token == token).isEmpty()) {
          throw new Violation(Rule.ADMISSION, hold + " is alive without " + name);
        }
      }
    }
  }

  @Override
  public List<List<String>> capacity() {
    return List.of(NAMES);
  }
}
