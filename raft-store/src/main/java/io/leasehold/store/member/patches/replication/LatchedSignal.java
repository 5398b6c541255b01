package io.leasehold.store.member.patches.replication;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * A signal for one waiting thread. Ratis' own is lost if it arrives after the thread has looked for
 * work and before it waits; this one ends the next wait. Thread-safe.
 */
final class LatchedSignal extends AwaitForSignal {

  private final BlockingQueue<Boolean> pending = new ArrayBlockingQueue<>(1);

  LatchedSignal(Object name) {
    super(name);
  }

  @Override
  public void await() throws InterruptedException {
    pending.take();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    return (time > 0 ? pending.poll(time, unit) : pending.poll()) != null;
  }

  @Override
  public void signal() {
    pending.offer(true);
  }
}
