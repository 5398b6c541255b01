package io.leasehold.raft.simulation;

import io.leasehold.LeaseSettings;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.raft.simulation.Violation.Rule;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A semaphore with one to four permits. */
final class SimulatedSemaphore implements SimulatedLock<String> {

  private static final String PERMIT = "a permit";

  private final World world;
  private final Duration ttl;
  private final int permits;

  SimulatedSemaphore(Deployment deployment) {
    this.world = deployment.world();
    this.ttl = deployment.plan().ttlMax();
    this.permits = world.random().nextInt(1, 5);
  }

  @Override
  public String anyRequest() {
    return PERMIT;
  }

  @Override
  public CompletionStage<Permit> acquire(SimulatedNode node, String request, Duration maxWait) {
    LeaseSettings settings = LeaseSettings.of("exports", "any", ttl);
    return LeaseSemaphore.of(node.leases(), settings, permits, node.process(), world.random())
        .acquireAsync(maxWait);
  }

  @Override
  public void check(List<Hold<String>> alive) {
    long slots = alive.stream().mapToInt(hold -> ((Permit) hold.lease()).slot()).distinct().count();
    if (alive.size() > permits || slots < alive.size()) {
      throw new Violation(
          Rule.ADMISSION, "%d of %d slots are held as %s".formatted(slots, permits, alive));
    }
  }

  @Override
  public List<String> capacity() {
    return Collections.nCopies(permits, PERMIT);
  }
}
