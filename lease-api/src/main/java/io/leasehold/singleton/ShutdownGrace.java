package io.leasehold.singleton;

import io.leasehold.Internal;
import java.time.Duration;

/**
 * Lets a framework fit a job's {@linkplain Singleton.Builder#shutdownGrace grace} into its own
 * limit for a shutdown.
 *
 * @hidden
 */
@Internal
public final class ShutdownGrace {

  private ShutdownGrace() {}

  /** Returns the configured grace; zero if there is none, and for a mock. */
  public static Duration of(Singleton singleton) {
    JobPlan job = singleton.job;
    return job == null ? Duration.ZERO : job.shutdownGrace();
  }

  /** Cancels a tick that is running in its grace. The reason appears in the warning. */
  public static void end(Singleton singleton, String reason) {
    singleton.latestStart.get().ifPresent(machine -> machine.endGrace(reason));
  }
}
