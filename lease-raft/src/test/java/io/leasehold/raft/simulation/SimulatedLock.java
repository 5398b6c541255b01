package io.leasehold.raft.simulation;

import io.leasehold.lock.HeldLease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A lock recipe as the {@link LockWorkload} uses it.
 *
 * @param <R> what a caller asks for
 */
interface SimulatedLock<R> {

  /** The result of a successful call. */
  record Hold<R>(SimulatedNode node, R request, HeldLease lease) {

    @Override
    public String toString() {
      return "%s on %s with token %d".formatted(request, node.name(), lease.fencingToken());
    }
  }

  /** Returns a random request. */
  R anyRequest();

  CompletionStage<? extends HeldLease> acquire(SimulatedNode node, R request, Duration maxWait);

  /** Throws a {@link Violation} if these holds must not be alive together. */
  void check(List<Hold<R>> alive);

  /** Returns requests that an idle lock grants together, and that leave room for no other. */
  List<R> capacity();
}
