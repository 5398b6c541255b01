package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseUnavailableException;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryWriter;
import io.leasehold.time.Ticker;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/** Writes this process' part of the history, on its own clock. Thread-safe. */
final class Recorder {

  private final HistoryWriter writer;
  private final Ticker clock;
  private final int process;
  private final AtomicLong lastCall;

  /** Creates a recorder; {@code process} must be unique in the run, so that IDs do not collide. */
  Recorder(HistoryWriter writer, Ticker clock, int process) {
    this.writer = writer;
    this.clock = clock;
    this.process = process;
    this.lastCall = new AtomicLong(process * 100_000_000L);
  }

  /** Returns a fault ID for a stall, above the IDs of injected faults. */
  int stallId(int number) {
    return process * 10_000 + number;
  }

  long now() {
    HeapExhaustion.awaitEnd();
    return clock.nanos();
  }

  long nextCall() {
    return lastCall.incrementAndGet();
  }

  /** Returns the event for a call that has just failed. */
  Return failed(long call, Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return Return.failed(now(), call, cause instanceof LeaseUnavailableException, cause.toString());
  }

  void write(HistoryEvent event) {
    writer.append(event);
  }
}
