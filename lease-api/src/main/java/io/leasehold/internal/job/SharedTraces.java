package io.leasehold.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/** Remembers which failures of a provider's jobs have a recent stack trace. Thread-safe. */
public final class SharedTraces {

  private static final Duration SHARED_FOR = Duration.ofMinutes(10);
  private static final int KINDS_MAX = 256;

  private record Trace(String job, Instant at) {}

  private final SequencedMap<String, Trace> traces = new LinkedHashMap<>();

  /** Returns the job that has logged such a trace, or empty if the caller must log it now. */
  public synchronized Optional<String> findOrClaim(String kind, String job, Instant now) {
    Trace known = traces.get(kind);
    if (known != null && known.at().until(now).abs().compareTo(SHARED_FOR) < 0) {
      return Optional.of(known.job());
    }
    traces.putLast(kind, new Trace(job, now));
    if (traces.size() > KINDS_MAX) {
      traces.pollFirstEntry();
    }
    return Optional.empty();
  }
}
