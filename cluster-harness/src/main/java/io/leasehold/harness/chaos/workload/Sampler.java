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

  /**
   * Samples each handle once. All samples share two clock readings, because libfaketime makes a
   * reading cost microseconds, under a lock that the node's other threads need too.
   */
  void round() {
    long before = recorder.now();
    if (before - lastRound > STALL_NANOS) {
      noteStall(lastRound, before);
    }
    lastRound = before;
    for (Sampled sampled : all) {
      sampled.reading = Reading.of(sampled.lease);
    }
    long after = recorder.now();
    for (Sampled sampled : all) {
      sampled.record(before, after);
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
    long before = recorder.now();
    Reading reading = Reading.of(lease);
    return reading == null ? null : reading.toSample(handle, before, recorder.now());
  }

  private record Reading(boolean alive, long token) {

    /** Has no token: it is not specific to one hold, whose token may be cleared at any time. */
    private static final Reading NOT_ALIVE = new Reading(false, 0);

    /** Returns null if the result cannot be attributed to one hold. */
    static @Nullable Reading of(Lease lease) {
      OptionalLong token = lease.fencingToken();
      if (!lease.checkAlive()) {
        return NOT_ALIVE;
      }
      return token.isPresent() && token.equals(lease.fencingToken())
          ? new Reading(true, token.getAsLong())
          : null;
    }

    Sample toSample(Handle handle, long before, long after) {
      return Sample.of(handle, token, alive, before, after);
    }
  }

  private final class Sampled {
    private final Handle handle;
    private final Lease lease;
    private @Nullable Reading reading;
    private @Nullable Sample line;

    Sampled(Handle handle, Lease lease) {
      this.handle = handle;
      this.lease = lease;
    }

    void record(long before, long after) {
      if (reading == null) {
        return;
      }
      Sample sample = reading.toSample(handle, before, after);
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
