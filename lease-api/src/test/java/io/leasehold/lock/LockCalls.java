package io.leasehold.lock;

import io.leasehold.LeaseProvider;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** Calls the lock recipes of any release. */
public interface LockCalls {

  int PERMITS = 3;

  enum Kind {
    READ,
    WRITE,
    PERMIT
  }

  /** Returns a stage that completes with an action that releases the grant. */
  CompletionStage<Runnable> acquire(
      Kind kind, LeaseProvider node, Duration maxWait, Timer timer, RandomGenerator random);
}
