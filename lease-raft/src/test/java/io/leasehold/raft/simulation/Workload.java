package io.leasehold.raft.simulation;

import java.time.Duration;

/** The applications that use one recipe in a {@link RecipeSimulation}. */
interface Workload {

  /** A wait that outlasts the delayed messages and scheduled failures left when faults end. */
  Duration SETTLING = Duration.ofSeconds(6);

  /** Starts the application in a node's new process. */
  void start(SimulatedNode node);

  /** Checks safety. Called after every step. */
  void check();

  /** Checks progress once the faults have ended, and then releases all leases. */
  void finish();
}
