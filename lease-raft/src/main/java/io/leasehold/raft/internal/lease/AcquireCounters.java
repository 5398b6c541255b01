package io.leasehold.raft.internal.lease;

import io.leasehold.raft.internal.meters.ClientMetrics;

/** Numbers a client's acquire requests and counts its waiters. Confined to the strand. */
final class AcquireCounters {

  private final ClientMetrics meters;
  private long lastId;
  private int queued;

  /** The callers of recipes that wait outside the store's queues. */
  private int inRecipes;

  AcquireCounters(ClientMetrics meters) {
    this.meters = meters;
  }

  long nextId() {
    return ++lastId;
  }

  int queued() {
    return queued;
  }

  void enqueued() {
    queued++;
    meters.waiting(queued + inRecipes);
  }

  void dequeued() {
    queued--;
    meters.waiting(queued + inRecipes);
  }

  void recipeWaitBegan() {
    inRecipes++;
    meters.waiting(queued + inRecipes);
  }

  void recipeWaitEnded() {
    inRecipes--;
    meters.waiting(queued + inRecipes);
  }
}
