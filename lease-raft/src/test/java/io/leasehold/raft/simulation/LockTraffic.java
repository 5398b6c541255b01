package io.leasehold.raft.simulation;

import io.leasehold.LeaseException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.raft.simulation.LoadedLock.Grant;
import io.leasehold.raft.simulation.Violation.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Calls to one lock that arrive whether or not earlier calls have ended. Records their outcomes,
 * and checks exclusion at each grant.
 */
final class LockTraffic {

  private record Caller(SimulatedProcess process, LoadedLock.Instance lock) {}

  private record Hold(SimulatedProcess process, Grant grant) {}

  private final World world;
  private final List<Caller> callers = new ArrayList<>();
  private final List<Hold> holds = new ArrayList<>();
  private Sample sample = new Sample();

  /** The outcomes of the calls that arrived in one period. */
  static final class Sample {
    int calls;
    int granted;
    int failed;
    long longestWaitNanos;
    private String lastFailure = "none";

    @Override
    public String toString() {
      return "%d of %d calls were granted, after up to %d ms; last failure: %s"
          .formatted(granted, calls, longestWaitNanos / 1_000_000, lastFailure);
    }
  }

  LockTraffic(World world) {
    this.world = world;
  }

  /** Gives a process a share of the calls for as long as it lives. */
  void add(SimulatedProcess process, LoadedLock.Instance lock) {
    callers.add(new Caller(process, lock));
  }

  /** Starts calls at a fixed rate, which continue while the condition holds. */
  void start(int perSecond, boolean write, Duration hold, BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      call(write, hold);
      world.after(1_000_000_000L / perSecond, () -> start(perSecond, write, hold, condition));
    }
  }

  /** Starts one call in a random process. */
  void call(boolean write, Duration hold) {
    callers.removeIf(caller -> caller.process.isDead());
    Caller caller = world.anyOf(callers);
    Sample own = sample;
    long arrival = world.nanos();
    own.calls++;
    var _ =
        caller
            .lock
            .acquire(write)
            .whenComplete((grant, failure) -> {
              if (grant == null) {
                recordFailure(own, Futures.unwrap(failure));
              } else {
                own.granted++;
                own.longestWaitNanos = Math.max(own.longestWaitNanos, world.nanos() - arrival);
                keep(new Hold(caller.process, grant), hold);
              }
            });
  }

  private void recordFailure(Sample own, Throwable cause) {
    own.failed++;
    own.lastFailure = cause.toString();
    if (!(cause instanceof TimeoutException
        || cause instanceof CancellationException
        || cause instanceof LeaseException)) {
      world.fail(new Violation(Rule.NO_ERROR, "a call failed with " + cause, cause));
    }
  }

  private void keep(Hold hold, Duration time) {
    holds.removeIf(other -> other.process.isDead());
    for (Hold other : holds) {
      if (hold.grant.conflictsWith(other.grant)) {
        world.fail(new Violation(Rule.ADMISSION, hold + " overlaps " + other));
      }
    }
    holds.add(hold);
    var _ =
        hold.process.schedule(
            time,
            () -> {
              holds.remove(hold);
              hold.grant.release().run();
            });
  }

  /** Runs steps that advance time, and then waits for the calls that arrived during them. */
  Sample sample(Runnable steps) {
    Sample own = new Sample();
    sample = own;
    steps.run();
    sample = new Sample();
    world.eventually(() -> {
      if (own.granted + own.failed < own.calls) {
        throw new Violation(Rule.LIVENESS, "a call outlasts its wait: " + own);
      }
    });
    return own;
  }
}
