package io.leasehold.memory;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.HoldTable;
import io.leasehold.internal.text.DurationText;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client of one simulated node: its session, pending requests, undelivered events and injected
 * faults. Methods require the store's lock unless marked thread-safe.
 */
final class LeaseClient {

  /** The timeout of the requests of inspectors, timed leases and checkpoints. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final String TIMED_OUT =
      "the store did not respond within " + DurationText.of(TIMEOUT);

  private final SharedStore store;
  private final String name;
  private final NodeTimer timer;
  private final Session session;
  private final RenewalSchedule renewal;
  private final HoldTable<LeaseState> states = new HoldTable<>();
  private final Outbox outbox = new Outbox();
  private final Queue<StoreEvent> undelivered = new ArrayDeque<>();
  private final List<Watch> watches = new ArrayList<>();

  private boolean connected = true;
  private boolean paused;
  private boolean ended;

  /** The reason for rejecting new requests; null while running. */
  private @Nullable String refusal;

  private final Queue<Runnable> postponedTasks = new ArrayDeque<>();
  private final Queue<Runnable> postponedCallbacks = new ArrayDeque<>();

  private long lastAcquisitionId;

  /** Must be called inside {@link SharedStore#call}. */
  LeaseClient(SharedStore store, String name, NodeTimer timer) {
    this.store = store;
    this.name = name;
    this.timer = timer;
    this.session = store.rules().open(this);
    this.renewal = new RenewalSchedule(this, nanos());
    store.join(this);
  }

  String name() {
    return name;
  }

  /** Returns the application's timer. Thread-safe. */
  NodeTimer timer() {
    return timer;
  }

  Session session() {
    return session;
  }

  SharedStore store() {
    return store;
  }

  HoldTable<LeaseState> states() {
    return states;
  }

  /** Any thread may read the schedule's deadlines. */
  RenewalSchedule renewal() {
    return renewal;
  }

  /** Thread-safe. */
  long nanos() {
    return store.ticker().nanos();
  }

  long nextAcquisitionId() {
    return ++lastAcquisitionId;
  }

  /** Returns the exception for new requests after a close or crash; empty until then. */
  Optional<LeaseUnavailableException> refusal() {
    return Optional.ofNullable(refusal).map(LeaseUnavailableException::new);
  }

  boolean hasEnded() {
    return ended;
  }

  boolean isReachable() {
    return connected && !paused && !ended;
  }

  /**
   * Sends a request as soon as the store is reachable. Every applied request renews the session.
   *
   * @param limit the timeout, or null for none
   * @param onNoResponse runs on timeout or close
   * @return withdraws the request if it has not been applied
   */
  <R> Timer.Cancellable send(
      Supplier<R> ask, Consumer<R> onResponse, @Nullable Duration limit, Runnable onNoResponse) {
    Outbox.Request<R> request = new Outbox.Request<>(nanos(), ask, onResponse, onNoResponse);
    if (isReachable()) {
      perform(request);
      return () -> {};
    }
    outbox.add(request);
    if (limit != null) {
      request.limitedBy(
          schedule(
              limit,
              () -> {
                outbox.remove(request);
                onNoResponse.run();
              }));
    }
    return () -> outbox.remove(request);
  }

  /** Sends a request that changes nothing. Thread-safe. */
  <R> CompletableFuture<R> read(Supplier<R> request) {
    return ask(request, LeaseUnavailableException::new, false);
  }

  /**
   * Sends a request whose outcome is unknown without a response. Thread-safe.
   *
   * @param request may reject itself with a {@link LeaseUnavailableException}
   */
  <R> CompletableFuture<R> write(Supplier<R> request) {
    return ask(request, LeaseIndeterminateException::new, false);
  }

  /** Like {@link #write}, but the request still reaches the store after its timeout. */
  CompletableFuture<Void> writeEventually(Runnable request) {
    Supplier<Boolean> done =
        () -> {
          request.run();
          return true;
        };
    return ask(done, LeaseIndeterminateException::new, true).thenAccept(_ -> {});
  }

  private <R> CompletableFuture<R> ask(
      Supplier<R> request, Function<String, LeaseException> timedOut, boolean outlivesTimeout) {
    CompletableFuture<R> result = new CompletableFuture<>();
    Runnable onNoResponse =
        () -> {
          LeaseException failure = timedOut.apply(refusal == null ? TIMED_OUT : refusal);
          later(() -> result.completeExceptionally(failure));
        };
    store.run(() -> {
      if (refusal != null) {
        LeaseException refused = new LeaseUnavailableException(refusal);
        later(() -> result.completeExceptionally(refused));
        return;
      }
      Timer.Cancellable timeout =
          outlivesTimeout && !isReachable() ? schedule(TIMEOUT, onNoResponse) : () -> {};
      var _ =
          send(
              () -> responseTo(request, result),
              response -> {
                timeout.cancel();
                later(response);
              },
              outlivesTimeout ? null : TIMEOUT,
              onNoResponse);
    });
    return result;
  }

  private static <R> Runnable responseTo(Supplier<R> request, CompletableFuture<R> result) {
    try {
      R value = request.get();
      return () -> result.complete(value);
    } catch (LeaseUnavailableException rejected) {
      return () -> result.completeExceptionally(rejected);
    }
  }

  /** Sends a request that has no timeout and no result. */
  void sendAlways(Runnable ask, Runnable onResponse) {
    Timer.Cancellable unusedWithdrawal =
        send(
            () -> {
              ask.run();
              return true;
            },
            _ -> onResponse.run(),
            null,
            () -> {});
  }

  /** Releases a grant that is not valid locally. */
  void releaseInBackground(String lease, long token) {
    sendAlways(() -> store.rules().release(lease, session, token), () -> {});
  }

  private void perform(Outbox.Request<?> request) {
    // Check before the acknowledgement extends the deadlines, so that overdue grants stay lost.
    renewal.checkDeadlines();
    session.renew(nanos());
    Runnable onResponse = request.perform();
    renewal.acknowledge(request.sentNanos());
    onResponse.run();
  }

  /** Handles an event as soon as the store is reachable. */
  void onEvent(StoreEvent event) {
    if (!isReachable()) {
      watches.forEach(Watch::miss);
      if (event.claim().session() == session && !ended) {
        undelivered.add(event);
      }
      return;
    }
    if (event.claim().session() == session) {
      dispatch(event);
    }
    List.copyOf(watches).forEach(watch -> watch.deliver(event));
  }

  private void dispatch(StoreEvent event) {
    Optional<LeaseState> state = states.find(event.name(), event.claim().owner());
    if (state.isPresent()) {
      state.get().onEvent(event);
    } else if (event.kind() == StoreEvent.Kind.GRANTED) {
      releaseInBackground(event.name(), event.token());
    }
  }

  void add(Watch watch) {
    watches.add(watch);
    watch.miss();
    if (isReachable()) {
      watch.catchUp(store.rules());
    }
  }

  void remove(Watch watch) {
    watches.remove(watch);
  }

  /** Schedules a task under the lock. A pause defers it; a close or crash drops it. */
  Timer.Cancellable schedule(Duration delay, Runnable task) {
    return store.schedule(
        delay,
        () -> {
          if (ended) {
            return;
          }
          if (paused) {
            postponedTasks.add(task);
          } else {
            task.run();
          }
        });
  }

  /** Queues a user callback to run after unlocking. */
  void later(Runnable callback) {
    if (paused) {
      postponedCallbacks.add(callback);
    } else {
      store.callbacks().add(callback);
    }
  }

  void disconnect() {
    connected = false;
  }

  void reconnect() {
    connected = true;
    catchUp();
  }

  void pause() {
    paused = true;
    timer.pause();
  }

  private void endPause() {
    if (paused) {
      paused = false;
      timer.resume();
      later(timer::catchUp); // Ahead of a loss, which is the worst order for the application.
    }
  }

  void resume() {
    if (!paused) {
      return;
    }
    endPause();
    renewal.checkDeadlines();
    for (Runnable task = postponedTasks.poll(); task != null; task = postponedTasks.poll()) {
      task.run();
    }
    catchUp();
    flushCallbacks();
  }

  private void catchUp() {
    for (StoreEvent event = undelivered.peek();
        event != null && isReachable();
        event = undelivered.peek()) {
      undelivered.remove();
      dispatch(event);
    }
    while (isReachable()) {
      Outbox.Request<?> request = outbox.next();
      if (request == null) {
        watches.forEach(watch -> watch.catchUp(store.rules()));
        return;
      }
      perform(request);
    }
  }

  private void flushCallbacks() {
    for (Runnable callback = postponedCallbacks.poll();
        callback != null;
        callback = postponedCallbacks.poll()) {
      store.callbacks().add(callback);
    }
  }

  /** Stops without releasing leases or running callbacks. */
  void crash() {
    refusal = "node " + name + " has crashed";
    paused = false;
    timer.crash();
    end();
    List<Outbox.Request<?>> unusedRequests = outbox.drain();
    states.inUse().forEach(LeaseState::discard);
    postponedTasks.clear();
    postponedCallbacks.clear();
  }

  /**
   * Shuts down gracefully. A lease that is not released is reported lost, and left to expire.
   *
   * @param workStopped if false, all leases are left to expire
   */
  void close(boolean workStopped) {
    if (ended) {
      return;
    }
    refusal = "the provider of node " + name + " is closed";
    renewal.checkDeadlines();
    boolean reachable = connected;
    Set<Long> leftToExpire = new HashSet<>();
    states
        .inUse()
        .forEach(state -> state.close(reachable, workStopped).ifPresent(leftToExpire::add));
    List<Outbox.Request<?>> onNoResponse = outbox.drain();
    onNoResponse.forEach(Outbox.Request::giveUp);
    if (reachable) {
      store.rules().close(session, leftToExpire);
    }
    endPause();
    flushCallbacks();
    end();
  }

  private void end() {
    ended = true;
    watches.clear();
    undelivered.clear();
    store.leave(this);
  }
}
