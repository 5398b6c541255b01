package io.leasehold.raft.internal.runtime;

import io.leasehold.time.ExecutorTimer;
import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Allows the brief waits for the locks inside the JDK's executors, as Reactor does for its own.
 * BlockHound would otherwise throw an {@link Error} whenever two threads contend for one, which
 * stops the provider. Only BlockHound loads this class.
 */
public final class BlockHoundRules implements BlockHoundIntegration {

  @Override
  public void applyTo(BlockHound.Builder builder) {
    builder
        .allowBlockingCallsInside(ExecutorTimer.class.getName(), "schedule")
        .allowBlockingCallsInside(ExecutorTimer.class.getName(), "cancel")
        // The JDK's shared scheduler takes a lock when its first callers start it.
        .allowBlockingCallsInside("io.leasehold.lock.Contender", "scheduleInRealTime")
        .allowBlockingCallsInside(WorkerThreads.Share.class.getName(), "execute");
  }
}
