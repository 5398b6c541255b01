package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseEvent;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.lease.WatchBacklog.Indexed;
import io.leasehold.raft.internal.meters.ClientMetrics.Reread;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch: delivers the current state, then every change in order.
 *
 * <p>Subscribes first, then reads the table, and forwards the events that the read does not
 * include. It restarts if the observer falls behind or a snapshot replaces the table, so the latest
 * state is never missed. Confined to the strand; the observer runs on the callback executor, one
 * event at a time.
 */
final class LeaseWatch {

  private static final QueuedLogger LOG = QueuedLogger.of(LeaseWatch.class);

  /** Keeps a page of the longest names, owners and values within one remote message. */
  private static final int PAGE_SIZE_MAX = 500;

  /**
   * The most events that one executor task delivers. Batching saves thread switches, and the limit
   * keeps a task from occupying the application's executor for long.
   */
  private static final int EVENTS_PER_TASK = 64;

  private static final Duration RETRY = Duration.ofMillis(500);

  private static final int IDLE = 0;
  private static final int RUNNING = 1;
  private static final int AWAITED = 2;

  private final ClientContext client;
  private final ClientRuntime runtime;
  private final NameFilter filter;
  private final Consumer<LeaseEvent> observer;
  private final @Nullable Consumer<List<LeaseEvent>> ofWholeState;
  private final Map<LeaseWatch, String> suspended;
  private final WatchBacklog buffered = new WatchBacklog();
  private final WatchBacklog backlog = new WatchBacklog();
  private final Set<String> reportedHeld = new HashSet<>();
  private boolean readingPage;
  private boolean pausing;
  private boolean closed;
  private long round;

  /**
   * The phase of the observer's task, which only that task sets to {@link #IDLE}. It returns to the
   * strand only if it is {@link #AWAITED}, because more is due than it delivers.
   */
  private final AtomicInteger delivery = new AtomicInteger(IDLE);

  /** Set by the closing thread, so that a running task delivers no further event. */
  private volatile boolean unsubscribed;

  /** Null from each start or restart of the watch until a view of the table is available. */
  private @Nullable InitialState state;

  private Timer.@Nullable Cancellable retry;

  /** A denial that has not been delivered yet. */
  private @Nullable LeaseDeniedException denial;

  /**
   * @param suspended has this watch and the reason while the members deny it
   */
  LeaseWatch(
      ClientContext client,
      NameFilter filter,
      Consumer<LeaseEvent> observer,
      Map<LeaseWatch, String> suspended) {
    this.suspended = suspended;
    this.client = client;
    this.runtime = client.runtime();
    this.filter = filter;
    this.observer = observer;
    this.ofWholeState = observer instanceof DenialObserver recipe ? recipe.wholeState() : null;
  }

  /** Reads the initial state. The watch must already be subscribed to the events. */
  void start(Transport transport) {
    if (ofWholeState == null) {
      begin();
    } else {
      // A queue's watch may start from the replica's current state, which saves a log entry.
      begin(() -> transport.viewAt(Transport.Barrier.at(0)));
    }
  }

  /** Ends the delivery of events, even within a running task. Thread-safe. */
  void unsubscribe() {
    unsubscribed = true;
    runtime.run(this::close);
  }

  /** Takes one entry's changes. The caller must pass any result to the callback executor. */
  @Nullable Runnable receive(List<Indexed> changes) {
    if (closed) {
      return null;
    }
    for (Indexed change : changes) {
      if (state != null && !readingPage) {
        enqueueIfNew(change);
      } else if (!buffered.offer(change)) {
        restart(Reread.BEHIND);
      }
    }
    return nextDelivery();
  }

  /** Restarts the watch, because it may have missed events. */
  void replaced() {
    restart(Reread.REPLACED);
  }

  private void restart(Reread cause) {
    if (!closed) {
      client.meters().reread(cause);
    }
    begin();
  }

  private void begin() {
    begin(() -> client.admin().read("a watch of the leases"));
  }

  private void begin(Supplier<CompletionStage<Transport.View>> source) {
    if (closed) {
      return;
    }
    state = null;
    pausing = false;
    buffered.clear();
    backlog.clear();
    long thisRound = ++round;
    CompletionStage<Void> _ =
        source
            .get()
            .handle((view, failure) -> {
              runtime.run(() -> read(thisRound, view, failure));
              return null;
            });
  }

  private void read(long ofRound, Transport.@Nullable View view, @Nullable Throwable failure) {
    if (closed || ofRound != round) {
      return;
    }
    if (view == null) {
      readFailed(failure);
      return;
    }
    state =
        new InitialState(
            view, filter, Math.min(PAGE_SIZE_MAX, client.config().batchSize()), reportedHeld);
    readPage(state);
  }

  private void readPageAfterPause(InitialState initial) {
    if (initial.pauseNanos() == 0) {
      readPage(initial);
      return;
    }
    pausing = true;
    retry =
        runtime.after(
            Duration.ofNanos(initial.pauseNanos()),
            () -> {
              if (!closed && state == initial) {
                pausing = false;
                readPage(initial);
              }
            });
  }

  /** Events are buffered meanwhile, since only the page's index shows whether it includes them. */
  private void readPage(InitialState initial) {
    long startNanos = runtime.nowNanos();
    CompletionStage<LeaseStore.Moment> read = initial.readPage();
    readingPage = true;
    runtime.continueWith(
        read,
        (page, failure) -> {
          if (closed || state != initial) {
            return;
          }
          readingPage = false;
          if (page == null) {
            readFailed(failure);
            return;
          }
          suspended.remove(this);
          initial.addPage(page, runtime.nowNanos() - startNanos);
          for (Indexed next = buffered.poll(); next != null; next = buffered.poll()) {
            enqueueIfNew(next);
          }
          deliverNext();
        });
  }

  private void readFailed(@Nullable Throwable failure) {
    state = null;
    if (failure != null && Futures.unwrap(failure) instanceof LeaseDeniedException denied) {
      // Do not retry: rights change only with a new connection, which restarts this watch.
      LOG.error("A watch is suspended: {}", denied.getMessage());
      suspended.put(this, "a watch is suspended: " + denied.getMessage());
      denial = denied;
      deliverNext();
      return;
    }
    LOG.debug("A watch could not read the leases; retrying", failure);
    retry = runtime.after(RETRY, this::begin);
  }

  /** The replica writes before it publishes, so a page may already include an event. */
  private void enqueueIfNew(Indexed received) {
    if (state != null
        && !state.includes(received.event().name(), received.index())
        && !backlog.offer(received)) {
      LOG.warn(
          "An observer of {} fell behind by {} events; restarting from the current state",
          filter,
          backlog.size());
      restart(Reread.BEHIND);
    }
  }

  /** Takes the next events, up to the end of the current page. */
  private List<LeaseEvent> nextEvents(InitialState initial) {
    List<LeaseEvent> events = new ArrayList<>(1);
    while (events.size() < EVENTS_PER_TASK && !initial.needsPage()) {
      LeaseEvent next = initial.next();
      if (next == null) {
        Indexed change = backlog.poll();
        if (change == null) {
          break;
        }
        next = change.event();
      }
      events.add(reported(next));
    }
    return events;
  }

  private List<LeaseEvent> wholeState(InitialState initial) {
    List<LeaseEvent> events = new ArrayList<>();
    for (LeaseEvent next = initial.next(); next != null; next = initial.next()) {
      events.add(reported(next));
    }
    return events;
  }

  /** Called on delivery, not on arrival, because a restart discards the backlog. */
  private LeaseEvent reported(LeaseEvent event) {
    switch (event.kind()) {
      case CURRENT, GRANTED -> reportedHeld.add(event.name());
      case FREE, RELEASED, EXPIRED, TAKEN_OVER -> reportedHeld.remove(event.name());
      // A revoked lease is still held. Its end is reported later, as FREE if that event is missed.
      case REVOKED -> {}
    }
    return event;
  }

  private void deliverNext() {
    Runnable task = nextDelivery();
    if (task != null) {
      runtime.callbacks().execute(task);
    }
  }

  private @Nullable Runnable nextDelivery() {
    if (closed || delivery.compareAndExchange(RUNNING, AWAITED) != IDLE) {
      return null;
    }
    LeaseDeniedException denied = denial;
    denial = null;
    if (denied != null && observer instanceof DenialObserver recipe) {
      return delivery(AWAITED, () -> recipe.denials().accept(denied));
    }
    if (state == null || readingPage || pausing) {
      return null;
    }
    if (state.needsPage()) {
      readPageAfterPause(state); // Delivery resumes when the page arrives.
      return null;
    }
    if (ofWholeState != null && state.isOneUnreadPage()) {
      List<LeaseEvent> whole = wholeState(state);
      return delivery(AWAITED, () -> ofWholeState.accept(whole));
    }
    List<LeaseEvent> events = nextEvents(state);
    boolean hasMore = events.size() == EVENTS_PER_TASK || state.needsPage();
    return events.isEmpty()
        ? null
        : delivery(hasMore ? AWAITED : RUNNING, () -> events.forEach(this::notifyObserver));
  }

  private Runnable delivery(int phase, Runnable task) {
    delivery.set(phase);
    return () -> {
      try {
        task.run();
      } finally {
        if (delivery.getAndSet(IDLE) == AWAITED) {
          runtime.run(this::deliverNext);
        }
      }
    };
  }

  private void notifyObserver(LeaseEvent event) {
    try {
      if (!unsubscribed) {
        observer.accept(event);
      }
    } catch (Throwable e) { // other JVM languages throw checked exceptions, too
      LOG.warn("An observer failed on {}", Quoted.line(event.toString()), e);
    }
  }

  private void close() {
    closed = true;
    suspended.remove(this);
    backlog.clear();
    buffered.clear();
    if (retry != null) {
      retry.cancel();
    }
  }
}
