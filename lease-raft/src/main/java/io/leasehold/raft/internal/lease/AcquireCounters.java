package io.leasehold.raft.internal.lease;

import io.leasehold.raft.meters.ClientMetrics;

/** Numbers a client's acquire requests and counts the queued ones. Confined to the strand. */
final class AcquireCounters {

  private final ClientMetrics meters;
  private long lastId;
  private int queued;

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
    meters.waiting(++queued);
  }

  void dequeued() {
    meters.waiting(--queued);
  }
}
