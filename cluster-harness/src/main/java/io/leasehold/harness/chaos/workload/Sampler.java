package io.leasehold.harness.chaos.workload;

import io.leasehold.Lease;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Polls {@code checkAlive()} on every handle and records the results. Consecutive equal results are
 * merged into one line. Confined to the sampler's thread.
 */
final class Sampler {

  /**
   * The longest span of alive samples that is merged into one line, which limits the samples that a
   * kill can lose. Losing other samples matters less.
   */
  private static final long ALIVE_LINE_NANOS_MAX = 50_000_000L;

  private static final long OTHER_LINE_NANOS_MAX = 500_000_000L;

  /** Rounds are a few milliseconds apart, so a gap this long means that the process stalled. */
  private static final long STALL_NANOS = 300_000_000L;

  private final String node;
  private final Recorder recorder;
  private final List<Sampled> all = new ArrayList<>();
  private long lastRound;
  private int stalls;

  Sampler(String node, Recorder recorder) {
    this.node = node;
    this.recorder = recorder;
    this.lastRound = recorder.now();
  }

  /** Adds a handle, before the first round. */
  void add(Handle handle, Lease lease) {
    all.add(new Sampled(handle, lease));
  }

  /** Samples each handle once. */
  void round() {
    long now = recorder.now();
    if (now - lastRound > STALL_NANOS) {
      noteStall(lastRound, now);
    }
    lastRound = now;
    for (Sampled sampled : all) {
      sampled.takeSample();
    }
  }

  private void noteStall(long from, long to) {
    int id = recorder.stallId(++stalls);
    recorder.write(
        new Fault(from, id, true, Fault.STALL, List.of(node), Map.of(), true, true, "the machine"));
    recorder.write(
        new Fault(to, id, false, Fault.STALL, List.of(node), Map.of(), true, true, "the machine"));
  }

  /**
   * Samples a handle once. Returns null if the token changed meanwhile, because the result then
   * cannot be attributed to one hold.
   */
  static @Nullable Sample takeSample(Recorder recorder, Handle handle, Lease lease) {
    OptionalLong tokenBefore = lease.fencingToken();
    long before = recorder.now();
    boolean alive = lease.checkAlive();
    long after = recorder.now();
    OptionalLong tokenAfter = lease.fencingToken();
    if (alive && !(tokenBefore.isPresent() && tokenBefore.equals(tokenAfter))) {
      return null;
    }
    // Record "not alive" without a token: it is not specific to one hold, and the token may be
    // cleared before or after the check.
    return Sample.of(handle, alive ? tokenBefore.orElse(0) : 0, alive, before, after);
  }

  private final class Sampled {
    private final Handle handle;
    private final Lease lease;
    private @Nullable Sample line;

    Sampled(Handle handle, Lease lease) {
      this.handle = handle;
      this.lease = lease;
    }

    void takeSample() {
      Sample sample = Sampler.takeSample(recorder, handle, lease);
      if (sample == null) {
        return;
      }
      Sample open = line;
      long lineNanosMax = sample.alive() ? ALIVE_LINE_NANOS_MAX : OTHER_LINE_NANOS_MAX;
      if (open != null && open.isLike(sample) && sample.before() - open.before() < lineNanosMax) {
        line = open.and(sample);
      } else {
        if (open != null) {
          recorder.write(open);
        }
        line = sample;
      }
    }
  }
}
