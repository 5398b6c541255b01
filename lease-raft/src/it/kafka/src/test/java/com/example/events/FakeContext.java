package com.example.events;

import io.leasehold.partition.PartitionContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The context of partition 0, which a test cancels at an exact record. */
final class FakeContext implements PartitionContext {

  private final String group;
  private final int count;
  private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
  private boolean held = true;

  FakeContext(int count) {
    this("events", count);
  }

  FakeContext(String group, int count) {
    this.group = group;
    this.count = count;
  }

  void cancel() {
    cancelled.complete(true);
  }

  void lose() {
    held = false;
    cancel();
  }

  @Override
  public int partition() {
    return 0;
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public String leaseName() {
    return group + "/partitions/0";
  }

  @Override
  public long fencingToken() {
    return 1;
  }

  @Override
  public boolean checkAlive() {
    return !isCancelled();
  }

  @Override
  public boolean isHeld() {
    return held;
  }

  @Override
  public Duration remaining() {
    return checkAlive() ? Duration.ofSeconds(10) : Duration.ZERO;
  }

  @Override
  public boolean isCancelled() {
    return cancelled.isDone();
  }

  @Override
  public void onCancel(Runnable action) {
    var _ = cancelled.thenRun(action);
  }
}
