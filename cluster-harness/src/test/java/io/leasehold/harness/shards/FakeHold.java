package io.leasehold.harness.shards;

import io.leasehold.singleton.SingletonContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A singleton context whose lease the test can end, with or without running the cancel callbacks.
 */
final class FakeHold implements SingletonContext {

  private final long token;
  private final List<Runnable> actions = new ArrayList<>();
  private boolean lost;
  private boolean cancelled;

  FakeHold(long token) {
    this.token = token;
  }

  void lose() {
    lost = true;
  }

  void cancel() {
    cancelled = true;
    lost = true;
    actions.forEach(Runnable::run);
  }

  @Override
  public long fencingToken() {
    return token;
  }

  @Override
  public boolean checkAlive() {
    return !lost;
  }

  @Override
  public boolean isHeld() {
    return !lost;
  }

  @Override
  public Duration remaining() {
    return lost ? Duration.ZERO : Duration.ofSeconds(1);
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public void onCancel(Runnable action) {
    actions.add(action);
  }
}
