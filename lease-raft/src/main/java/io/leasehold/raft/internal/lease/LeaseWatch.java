package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseEvent;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.lease.WatchBacklog.Indexed;
import io.leasehold.raft.internal.meters.ClientMetrics.Reread;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Event;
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
final class LeaseWatch implements LeaseStore.Watcher {

  private static final QueuedLogger LOG = QueuedLogger.of(LeaseWatch.class);

  /** Keeps a page of the longest names, owners and values within one remote message. */
  private static final int PAGE_SIZE_MAX = 500;

  /**
   * The most events that one executor task delivers. Batching saves thread switches, and the limit
   * keeps a task from occupying the application's executor for long.
   */
  private static final int EVENTS_PER_TASK = 64;

  private static final Duration RETRY = Duration.ofMillis(500);

  private final ClientContext client;
  private final ClientRuntime runtime;
  private final NameFilter filter;
  private final Consumer<LeaseEvent> observer;
  private final @Nullable Consumer<List<LeaseEvent>> ofWholeState;
  private final Map<LeaseWatch, String> suspended;
  private final WatchBacklog buffered = new WatchBacklog();
  private final WatchBacklog backlog = new WatchBacklog();
  private final Set<String> reportedHeld = new HashSet<>();
  private boolean delivering;
  private boolean readingPage;
  private boolean pausing;
  private boolean closed;
  private long round;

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

  Subscription start(Transport transport) {
    Subscription events = transport.watch(filter, this);
    // A queue's watch may start from the replica's current state, which saves a log entry.
    runtime.run(
        ofWholeState == null
            ? this::begin
            : () -> begin(() -> transport.viewAt(Transport.Barrier.at(0))));
    return () -> {
      unsubscribed = true;
      events.close();
      runtime.run(this::close);
    };
  }

  @Override
  public void applied(long index, List<Event> events) {
    List<LeaseEvent> relevant = new ArrayList<>();
    for (Event event : events) {
      LeaseEvent converted = filter.matches(event.name()) ? leaseEvent(event) : null;
      if (converted != null) {
        relevant.add(converted);
      }
    }
    if (!relevant.isEmpty()) {
      runtime.run(() -> {
        relevant.forEach(event -> received(new Indexed(index, event)));
        deliverNext();
      });
    }
  }

  @Override
  public void replaced(long index) {
    runtime.run(() -> restart(Reread.REPLACED));
  }

  private void restart(Reread cause) {
    if (!closed) {
      client.meters().reread(cause);
    }
    begin();
  }

  private void received(Indexed received) {
    if (closed) {
      return;
    }
    if (state != null && !readingPage) {
      enqueueIfNew(received);
    } else if (!buffered.offer(received)) {
      restart(Reread.BEHIND);
    }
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
    List<LeaseEvent> events = new ArrayList<>();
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
    if (delivering || closed) {
      return;
    }
    LeaseDeniedException denied = denial;
    denial = null;
    if (denied != null && observer instanceof DenialObserver recipe) {
      deliver(() -> recipe.denials().accept(denied));
      return;
    }
    if (state == null || readingPage || pausing) {
      return;
    }
    if (state.needsPage()) {
      readPageAfterPause(state); // Delivery resumes when the page arrives.
      return;
    }
    if (ofWholeState != null && state.isOneUnreadPage()) {
      List<LeaseEvent> whole = wholeState(state);
      deliver(() -> ofWholeState.accept(whole));
      return;
    }
    List<LeaseEvent> events = nextEvents(state);
    if (!events.isEmpty()) {
      deliver(() -> events.forEach(this::notifyObserver));
    }
  }

  private void deliver(Runnable task) {
    delivering = true;
    runtime
        .callbacks()
        .execute(() -> {
          try {
            task.run();
          } finally {
            runtime.run(() -> {
              delivering = false;
              deliverNext();
            });
          }
        });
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

  private static @Nullable LeaseEvent leaseEvent(Event event) {
    return switch (event) {
      case Event.Granted granted ->
          new LeaseEvent(
              LeaseEvent.Kind.GRANTED,
              granted.name(),
              granted.holder().owner(),
              granted.holder().node(),
              granted.token(),
              granted.value());
      case Event.Released released ->
          of(LeaseEvent.Kind.RELEASED, released.name(), event, released.token());
      case Event.Expired expired ->
          of(LeaseEvent.Kind.EXPIRED, expired.name(), event, expired.token());
      case Event.TakenOver takenOver ->
          of(LeaseEvent.Kind.TAKEN_OVER, takenOver.name(), event, takenOver.token());
      case Event.Revoked revoked ->
          of(LeaseEvent.Kind.REVOKED, revoked.name(), event, revoked.token());
      default -> null;
    };
  }

  private static LeaseEvent of(LeaseEvent.Kind kind, String name, Event event, long token) {
    return new LeaseEvent(kind, name, event.holder().owner(), event.holder().node(), token, "");
  }
}
