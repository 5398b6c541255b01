package io.leasehold.group;

import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.text.DurationText;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads a group's source, one read at a time and each on a thread of its own. A request is answered
 * only by a read that begins after it. Confined to the group's event queue, except for the volatile
 * fields.
 */
final class SourceReader<T> {

  private static final Duration TIMEOUT_MIN = Duration.ofMinutes(1);

  /** Lets one read confirm many new keys. */
  private static final Duration CONFIRMATION_DELAY = Duration.ofMillis(500);

  /** Limits the threads that a source can leak by ignoring its interrupts. */
  private static final int HUNG_READS_MAX = 8;

  /** The result of the latest successful read. */
  volatile Listing<T> listing;

  /** Whether the latest read has failed. */
  volatile boolean failing;

  /** Whether the source had keys, and has none now. */
  volatile boolean emptied;

  private final GroupLog log;
  private final @Nullable ThreadFactory threads;
  private final Duration timeout;
  private final Timer timer;
  private final EventQueue events;
  private final Runnable onListing;
  private final List<Request<T>> requests = new ArrayList<>();
  private final List<Thread> unfinished = new ArrayList<>();
  private @Nullable Read current;
  private boolean confirmationScheduled;
  private @Nullable Throwable stopped;

  /**
   * @param patient whether to wait for a successful read, instead of failing with a read
   */
  private record Request<T>(CompletableFuture<Listing<T>> answer, boolean patient) {}

  SourceReader(
      GroupPlan<T> plan, GroupLog log, Timer timer, EventQueue events, Runnable onListing) {
    this.listing = new Listing<>(plan, 0);
    this.log = log;
    this.threads = plan.readers();
    this.timeout = Collections.max(List.of(TIMEOUT_MIN, plan.refreshInterval()));
    this.timer = timer;
    this.events = events;
    this.onListing = onListing;
  }

  /** Asks for a read now. Thread-safe. */
  CompletableFuture<Listing<T>> refresh() {
    return request(false);
  }

  /** Asks for a read soon, and never fails before a stop. Thread-safe. */
  CompletableFuture<Listing<T>> nextSuccess() {
    return request(true);
  }

  private CompletableFuture<Listing<T>> request(boolean patient) {
    Request<T> request = new Request<>(new CompletableFuture<>(), patient);
    events.execute(() -> {
      requests.add(request);
      serve(request);
    });
    return request.answer();
  }

  private void serve(Request<T> request) {
    if (stopped != null) {
      stop(stopped);
    } else if (!request.patient()) {
      read();
    } else if (!failing && !confirmationScheduled) { // A failing source gets no further reads.
      confirmationScheduled = true;
      var _ = timer.schedule(CONFIRMATION_DELAY, () -> events.execute(this::confirm));
    }
  }

  private void confirm() {
    confirmationScheduled = false;
    if (!requests.isEmpty()) {
      read();
    }
  }

  /** Begins a read, unless one is running. */
  void read() {
    if (current == null && stopped == null) {
      current = new Read();
      requests.clear();
      current.begin();
    }
  }

  /** Fails all requests. A running read is not interrupted, because ticks may share its client. */
  void stop(Throwable reason) {
    stopped = reason;
    if (current != null) {
      current.alarm.cancel();
      requests.addAll(current.served);
      current = null;
    }
    requests.forEach(it -> events.defer(() -> it.answer().completeExceptionally(reason)));
    requests.clear();
  }

  private final class Read implements Runnable {
    private final List<Request<T>> served = List.copyOf(requests);
    private final Listing<T> previous = listing;
    private Timer.Cancellable alarm = () -> {};

    void begin() {
      if (threads == null) {
        events.defer(this);
        return;
      }
      try {
        unfinished.removeIf(it -> !it.isAlive());
        if (unfinished.size() >= HUNG_READS_MAX) {
          throw new TimeoutException(HUNG_READS_MAX + " earlier reads still hang");
        }
        Thread thread = threads.newThread(this);
        alarm = timer.schedule(timeout, () -> events.execute(() -> timedOut(thread)));
        thread.start();
        unfinished.add(thread);
      } catch (Throwable failure) {
        end(() -> failed(failure));
      }
    }

    @Override
    public void run() {
      Runnable outcome;
      try {
        Listing<T> next = previous.readNext();
        outcome = () -> succeeded(next);
      } catch (Throwable failure) { // application code
        outcome = () -> failed(failure);
      }
      Runnable known = outcome;
      events.execute(() -> end(known));
    }

    private void timedOut(Thread thread) {
      end(() -> {
        thread.interrupt();
        failed(
            new TimeoutException(
                "The read took over %s; give the source's calls a timeout"
                    .formatted(DurationText.of(timeout))));
      });
    }

    private void end(Runnable outcome) {
      if (equals(current)) {
        alarm.cancel();
        current = null;
        outcome.run();
        List.copyOf(requests).forEach(SourceReader.this::serve);
      }
    }

    private void succeeded(Listing<T> next) {
      listing = next;
      failing = false;
      emptied = next.size() == 0 && (emptied || previous.size() > 0);
      log.read(previous, next);
      onListing.run();
      served.forEach(it -> events.defer(() -> it.answer().complete(next)));
    }

    private void failed(Throwable failure) {
      failing = true;
      log.readFailed(failure, previous.size());
      for (Request<T> request : served) {
        if (request.patient()) {
          requests.add(request);
        } else {
          events.defer(() -> request.answer().completeExceptionally(failure));
        }
      }
    }
  }
}
