package io.leasehold.raft.simulation;

/** The applications that use one recipe in a {@link RecipeSimulation}. */
interface Workload {

  /** Starts the application in a node's new process. */
  void start(SimulatedNode node);

  /** Checks safety. Called after every step. */
  void check();

  /** Checks progress once the faults have ended, and then gives up everything that is held. */
  void finish();
}
