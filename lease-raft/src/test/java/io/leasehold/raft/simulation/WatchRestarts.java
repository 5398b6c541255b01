package io.leasehold.raft.simulation;

import io.leasehold.raft.internal.meters.ClientMetrics;

/** Counts the watches of a node that skip events and read the current state again. */
record WatchRestarts(World world) implements ClientMetrics {

  @Override
  public void reread(Reread cause) {
    world.count(Occurrence.WATCH_RESTARTED);
  }
}
