package io.leasehold.server.http;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.server.wire.EventView;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.config.Resource;
import io.leasehold.store.protocol.Work;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/** The subscribers of {@code /events}. Confined to the event loop. */
final class EventFeed {

  private static final int SUBSCRIBERS_MAX = 32;

  /** The size of a watch's first read. */
  private static final int FIRST_ROWS = 500;

  private static final Duration LEADER_POLL_INTERVAL = Duration.ofMillis(100);

  private final LeaseInspector inspector;
  private final Optional<MemberControl> member;
  private final Executor loop;
  private final Timer timer;
  private final HttpAdmission admission;
  private final LongRequestLimit places = new LongRequestLimit(SUBSCRIBERS_MAX, "event streams");
  private final Map<Exchange, Subscriber> subscribers = new LinkedHashMap<>();

  /** Limits the watches to one processor, because each new one encodes all leases of its prefix. */
  private final Object encoding = new Object();

  private final AtomicReference<CompletableFuture<Void>> lastWrite =
      new AtomicReference<>(CompletableFuture.completedFuture(null));
  private Optional<String> leader = Optional.empty();
  private boolean polling;
  private volatile int size;

  /**
   * Creates a feed without subscribers.
   *
   * @param member the source of leader events; empty on a remote client, which sends none
   * @param loop runs a task after the event loop has next read its sockets
   * @param timer runs its tasks on the event loop
   */
  EventFeed(
      LeaseInspector inspector,
      Optional<MemberControl> member,
      Executor loop,
      Timer timer,
      HttpAdmission admission) {
    this.admission = admission;
    this.inspector = inspector;
    this.member = member;
    this.loop = loop;
    this.timer = timer;
  }

  /** Opens a stream, which ends when the client disconnects or the feed closes. */
  void open(Exchange exchange) {
    String prefix = LeaseRoutes.checkedPrefix(exchange.query("prefix"));
    var _ = exchange.caller().requireWithin(prefix);
    admission.run(
        exchange, Work.listing(FIRST_ROWS, admission.leases()), () -> open(exchange, prefix));
  }

  private void open(Exchange exchange, String prefix) {
    if (member.isPresent()) {
      subscribe(exchange, prefix);
      // Counts the stream against the budget for about as long as the watch's first read takes.
      exchange.then(inspector.listPrefix(prefix, "", 1), (_, _) -> {});
      return;
    }
    // A watch does not report a missing permission, so test the permission with a read. Other
    // failures of the read are ignored, because the watch retries by itself.
    exchange.then(
        inspector.listPrefix(prefix, "", 1),
        (_, failure) -> {
          if (failure != null && Futures.unwrap(failure) instanceof LeaseDeniedException) {
            exchange.refuse(failure);
          } else {
            subscribe(exchange, prefix);
          }
        });
  }

  private void subscribe(Exchange exchange, String prefix) {
    HttpCaller caller = exchange.caller();
    Subscription watch = admission.usage().take(exchange, Resource.WATCHES);
    try {
      exchange.whenGone(places.take(exchange)::close);
    } catch (Refusal e) {
      watch.close();
      throw e;
    }
    exchange.whenGone(watch::close);
    var response = exchange.response();
    response
        .setChunked(true)
        .putHeader("Content-Type", "text/event-stream; charset=utf-8")
        .putHeader("Cache-Control", "no-store")
        .putHeader("X-Accel-Buffering", "no"); // nginx would hold the events back
    EventStream stream = new EventStream(response, this::inTurn);
    // The first frame also flushes the response's headers.
    member.ifPresentOrElse(local -> offerLeader(stream, local), stream::offerHeartbeat);
    Subscription changes =
        inspector.watchPrefix(
            prefix,
            event -> {
              synchronized (encoding) {
                offer(stream, caller, EventView.of(event));
              }
            });
    subscribers.put(exchange, new Subscriber(stream, changes, prefix, caller));
    size = subscribers.size();
    exchange.whenGone(() -> forget(exchange));
  }

  /** Runs one stream's write per iteration of the event loop. Thread-safe. */
  private void inTurn(Runnable write) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    var _ =
        lastWrite
            .getAndSet(written)
            .thenRun(() ->
                loop.execute(() -> {
                  written.complete(null);
                  write.run();
                }));
  }

  /** Publishes the loss of a lease held through this node. */
  void lost(LeaseLost lost, String node) {
    publish(EventView.lost(lost, node));
  }

  private void offerLeader(EventStream stream, MemberControl local) {
    StoreStatus now = local.status();
    if (subscribers.isEmpty()) {
      leader = now.leader();
    }
    stream.offer(EventView.leader(leader.orElse(null), now.term()));
    if (!polling) {
      polling = true;
      schedulePoll(local);
    }
  }

  private void schedulePoll(MemberControl local) {
    var _ = timer.schedule(LEADER_POLL_INTERVAL, () -> pollLeader(local));
  }

  /** Polls for leader changes while there are subscribers. */
  private void pollLeader(MemberControl local) {
    if (subscribers.isEmpty()) {
      polling = false;
      return;
    }
    schedulePoll(local);
    StoreStatus now = local.status();
    if (!now.leader().equals(leader)) {
      leader = now.leader();
      publish(EventView.leader(leader.orElse(null), now.term()));
    }
  }

  /**
   * Writes to idle streams, which reveals dead connections. Ends those whose token was withdrawn.
   */
  void sendHeartbeats() {
    List.copyOf(subscribers.keySet()).stream()
        .filter(exchange -> exchange.caller().hasWithdrawnToken())
        .forEach(Exchange::abort);
    subscribers.values().forEach(subscriber -> subscriber.stream.offerHeartbeat());
  }

  /** Thread-safe. */
  int size() {
    return size;
  }

  /** Ends all streams. */
  void close() {
    List<Exchange> all = new ArrayList<>(subscribers.keySet());
    for (Exchange exchange : all) {
      forget(exchange);
      if (!exchange.response().ended()) {
        var _ = exchange.response().end();
      }
    }
  }

  private void publish(EventView event) {
    for (Subscriber subscriber : subscribers.values()) {
      if (event.name() == null || event.name().startsWith(subscriber.prefix)) {
        offer(subscriber.stream, subscriber.caller, event);
      }
    }
  }

  private static void offer(EventStream stream, HttpCaller caller, EventView event) {
    if (event.name() == null || caller.mayUse(event.name())) {
      stream.offer(event);
    }
  }

  private void forget(Exchange exchange) {
    Subscriber subscriber = subscribers.remove(exchange);
    size = subscribers.size();
    if (subscriber != null) {
      subscriber.changes.close();
    }
  }

  private record Subscriber(
      EventStream stream, Subscription changes, String prefix, HttpCaller caller) {}
}
