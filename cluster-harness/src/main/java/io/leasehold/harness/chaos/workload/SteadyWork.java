package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseSettings;
import io.leasehold.harness.check.history.SteadyLeases;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Uses a process' two {@link SteadyLeases}: holds one until the end of the run, and acquires and
 * releases the other in a loop. That loop is never throttled, and measures the latency for the
 * {@link Throttle}. Confined to the workload's timer.
 */
final class SteadyWork {

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final RecordedLease held;
  private final RecordedLease probe;
  private final Timer timer;
  private final Throttle throttle;
  private boolean stopped;

  SteadyWork(
      String node,
      int run,
      RecordedLeases leases,
      Sampler sampler,
      Timer timer,
      Throttle throttle) {
    this.held = leases.lease(settings(SteadyLeases.held(node, run), node));
    this.probe = leases.lease(settings(SteadyLeases.probe(node, run), node));
    held.releaseOnClose();
    probe.releaseOnClose();
    this.timer = timer;
    this.throttle = throttle;
    sampler.add(held.handle(), held);
    sampler.add(probe.handle(), probe);
  }

  private static LeaseSettings settings(String name, String node) {
    return LeaseSettings.of(name, node, SteadyLeases.TTL);
  }

  void start() {
    // Both stay subscribed until the process exits. A subscription also records the losses.
    var unusedHeld = held.onLost(_ -> later(this::hold));
    var unusedProbe = probe.onLost(_ -> {});
    hold();
    probe();
  }

  void stop() {
    stopped = true;
    var unusedHeld = held.release();
    var unusedProbe = probe.release();
  }

  private void hold() {
    onResult(held.acquire(), () -> {}, this::hold);
  }

  private void probe() {
    onResult(
        throttle.measure(probe::acquire),
        () -> after(throttle.measure(probe::release), this::probe),
        this::probe);
  }

  private void onResult(CompletionStage<Boolean> acquire, Runnable onGrant, Runnable otherwise) {
    var _ =
        acquire.whenComplete(
            (granted, failure) -> later(failure == null && granted ? onGrant : otherwise));
  }

  private void after(CompletionStage<?> call, Runnable action) {
    var _ = call.whenComplete((_, _) -> later(action));
  }

  private void later(Runnable action) {
    var _ =
        timer.schedule(
            PAUSE,
            () -> {
              if (!stopped) {
                action.run();
              }
            });
  }
}
