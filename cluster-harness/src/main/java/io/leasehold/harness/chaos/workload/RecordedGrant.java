package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Records one grant of a recipe in the history, as {@link Task} events for each of its leases.
 * Confined to one timer.
 */
final class RecordedGrant {

  private static final Duration SAMPLE_PAUSE = Duration.ofMillis(40);

  private final Holder holder;
  private final BooleanSupplier valid;
  private final List<Part> parts = new ArrayList<>();
  private boolean ended;

  /** The process that records grants. */
  record Holder(String node, int run, Recorder recorder, WorkTimer timer) {}

  private record Part(long task, Handle handle, long token) {}

  private RecordedGrant(Holder holder, BooleanSupplier valid) {
    this.holder = holder;
    this.valid = valid;
  }

  /**
   * Samples a grant's validity until {@link #end()}. Continues after a loss, to detect a lost grant
   * that becomes valid again.
   *
   * @param tokens the fencing tokens, keyed by the lease names that the history uses
   */
  static RecordedGrant start(Holder holder, Map<String, Long> tokens, BooleanSupplier valid) {
    RecordedGrant grant = new RecordedGrant(holder, valid);
    tokens.forEach((lease, token) -> {
      Handle handle = new Handle(holder.node(), holder.run(), holder.node(), lease);
      grant.parts.add(new Part(holder.recorder().nextCall(), handle, token));
    });
    grant.keepSampling();
    return grant;
  }

  /** Takes the last sample. Call it before the release. */
  void end() {
    ended = true;
    sample();
  }

  private void keepSampling() {
    if (!ended) {
      sample();
      var _ = holder.timer().schedule(SAMPLE_PAUSE, this::keepSampling);
    }
  }

  private void sample() {
    Recorder recorder = holder.recorder();
    long before = recorder.now();
    Task.Moment moment = valid.getAsBoolean() ? Task.Moment.ALIVE : Task.Moment.NOT_ALIVE;
    long after = recorder.now();
    for (Part part : parts) {
      recorder.write(new Task(before, after, part.task(), part.handle(), part.token(), moment));
    }
  }
}
