package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A client that acquires, holds and releases one lease in a loop, and sometimes confirms the hold
 * or writes to the fenced resource. Some also count in the lease's checkpoint. Confined to the
 * workload's timer, except that events are recorded on the thread where they occur.
 */
final class WorkClient {

  private enum State {
    IDLE,
    ACQUIRING,
    HOLDING,
    CONFIRMING,
    RELEASING
  }

  /** Short, so that a save is often in flight when a grant is reclaimed, revoked or expires. */
  private static final Duration SAVE_PAUSE = Duration.ofMillis(20);

  private final RecordedLease lease;
  private final Duration ttl;
  private final Recorder recorder;
  private final Timer timer;
  private final Mix mix;
  private final Throttle throttle;
  private final GuardedCounter counter;
  private final boolean counts;
  private State state = State.IDLE;
  private boolean stopped;
  private long countedToken;

  /**
   * Incremented when a hold starts or ends, to invalidate actions scheduled for an earlier hold.
   */
  private int epoch;

  WorkClient(
      RecordedLease lease,
      Recorder recorder,
      Timer timer,
      Mix mix,
      Throttle throttle,
      GuardedCounter counter,
      boolean counts) {
    this.lease = lease;
    this.ttl = lease.settings().ttl();
    this.recorder = recorder;
    this.timer = timer;
    this.mix = mix;
    this.throttle = throttle;
    this.counter = counter;
    this.counts = counts;
  }

  void start() {
    var _ = lease.onLost(_ -> lost()); // Stays subscribed until the process exits.
    think();
  }

  /** Stops acquiring and releases the lease if it is held. */
  void stop() {
    stopped = true;
    if (isHolding()) {
      release();
    }
  }

  private boolean isHolding() {
    return state == State.HOLDING || state == State.CONFIRMING;
  }

  private void acquire() {
    if (stopped || state != State.IDLE) {
      return;
    }
    state = State.ACQUIRING;
    // The checker must assume that a reclaim whose wait timed out has ended another's hold.
    call(lease.settings().reclaim() ? Duration.ZERO : mix.wait(ttl), this::acquired);
  }

  private void call(Duration wait, Consumer<Boolean> then) {
    CompletionStage<Boolean> stage;
    try {
      stage = lease.acquire(wait);
    } catch (RuntimeException _) {
      return; // The provider is closed.
    }
    var _ =
        stage.whenComplete((granted, failure) ->
            later(Duration.ZERO, () -> then.accept(failure == null && granted)));
  }

  private void acquired(boolean granted) {
    epoch++;
    if (!granted) {
      think();
      return;
    }
    state = State.HOLDING;
    if (stopped) {
      release();
      return;
    }
    if (counts) {
      lease.fencingToken().ifPresent(this::startCounting);
    }
    int held = epoch;
    Duration hold = mix.hold(ttl);
    if (mix.confirms()) {
      later(hold.dividedBy(2), () -> ifEpochIs(held, this::confirm));
    }
    later(hold, () -> ifEpochIs(held, this::finish));
  }

  private void startCounting(long token) {
    if (token == countedToken) {
      return; // The hold has outlasted a failed confirmation.
    }
    countedToken = token;
    BooleanSupplier held = () -> lease.fencingToken().orElse(0) == token;
    new CheckpointCounter(
            lease.handle(), token, lease.checkpoint(token), held, SAVE_PAUSE, recorder, timer)
        .start();
  }

  private void confirm() {
    int held = epoch;
    state = State.CONFIRMING;
    call(Duration.ZERO, granted -> ifEpochIs(held, () -> confirmed(granted)));
  }

  private void confirmed(boolean granted) {
    if (granted) {
      state = State.HOLDING;
    } else {
      epoch++;
      think();
    }
  }

  private void finish() {
    if (mix.writes()) {
      counter.write(lease.handle(), lease, recorder);
    }
    release();
  }

  private void release() {
    epoch++;
    state = State.RELEASING;
    sample();
    CompletionStage<Void> stage = lease.release();
    sample();
    var _ = stage.whenComplete((_, _) -> later(Duration.ZERO, this::think));
  }

  private void think() {
    state = State.IDLE;
    throttle.schedule(timer, mix.think(), this::acquire);
  }

  /** Records an extra sample around a release or loss, which the periodic sampler could miss. */
  private void sample() {
    Sample sample = Sampler.takeSample(recorder, lease.handle(), lease);
    if (sample != null) {
      recorder.write(sample);
    }
  }

  private void lost() {
    sample();
    later(Duration.ZERO, this::resumeAfterLoss);
  }

  /** Resumes after a loss, unless a pending confirming acquire will detect and handle it. */
  private void resumeAfterLoss() {
    if (state == State.HOLDING) {
      epoch++;
      state = State.IDLE;
      later(mix.thinkAfterLoss(), this::acquire);
    }
  }

  private void ifEpochIs(int expected, Runnable action) {
    if (epoch == expected) {
      action.run();
    }
  }

  private void later(Duration delay, Runnable action) {
    var _ = timer.schedule(delay, action);
  }
}
