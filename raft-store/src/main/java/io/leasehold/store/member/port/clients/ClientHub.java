package io.leasehold.store.member.port.clients;

import io.leasehold.store.config.Resource;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.ReplyKind;
import io.leasehold.store.member.port.admission.Rights;
import io.leasehold.store.member.port.admission.WorkBudget;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Events;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Welcome;
import io.leasehold.store.protocol.proto.EventProto;
import io.leasehold.time.Ticker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The connected clients, to which it pushes the replica's events and the topology. The watcher
 * methods and {@link #size} are thread-safe; the rest is confined to the port's thread.
 */
final class ClientHub implements LeaseStore.Watcher {

  /**
   * The limit on events queued for the port's thread. Further events are dropped, and clients are
   * notified that they may have missed some.
   */
  static final int UNROUTED_MAX = 50_000;

  final Outbound.Backlog backlog = new Outbound.Backlog();
  final WatchIndex<Outbound> watches = new WatchIndex<>(this::countWatches);
  final FollowedQueues queues;
  final TopologyFeed topology;
  final WorkBudget budget;

  /** The number of batches committed for all clients. */
  long commits;

  private final PortContext port;
  private final Map<SessionRange, Outbound> clients = new ConcurrentHashMap<>();

  /** The clients whose stream is a standby, oldest first. */
  private final Set<SessionRange> standbys = new LinkedHashSet<>();

  /** The identity of each stream that has joined and not left. */
  private final Map<Outbound, String> identities = new HashMap<>();

  /** The identity to which each client is charged, unless its stream is a standby. */
  private final Map<SessionRange, String> charged = new HashMap<>();

  private final FanOutBudget fanOut;
  private final AtomicInteger unrouted = new AtomicInteger();
  private final AtomicLong skippedIndex = new AtomicLong();
  private volatile int inUse;
  private long reportedGap;
  private @Nullable Drain drain;
  private @Nullable Status stopped;

  ClientHub(PortContext port, Ticker ticker) {
    this.port = port;
    this.queues = new FollowedQueues(port);
    this.fanOut = new FanOutBudget(ticker);
    this.budget =
        new WorkBudget(port.accounts().workMax(), port.accounts().overload(), port.timer());
    this.topology = new TopologyFeed(port, clients.values(), this::size, this::reportGap);
  }

  /** Returns the number of clients, without the standbys. */
  int size() {
    return inUse;
  }

  /** Registers a client, or ends its stream and returns empty. */
  Optional<Welcome.Builder> join(
      SessionRange client, Rights rights, Outbound out, boolean standby) {
    if (stopped != null) {
      out.close(stopped);
      return Optional.empty();
    }
    boolean known = clients.containsKey(client);
    boolean full = !known && clients.size() >= port.config().maxConnections();
    Optional<String> rejection = known ? Optional.empty() : port.accounts().checkClient(rights);
    boolean noRoom = full || rejection.isPresent();
    if (standby && noRoom) {
      closeStandby(out);
      return Optional.empty();
    }
    if (standby && known && !standbys.contains(client)) {
      out.close(Status.UNAVAILABLE.withDescription("the client uses this member"));
      return Optional.empty();
    }
    if (rejection.isPresent()) {
      out.rejectAsFull(
          port.store().nodeId(),
          "member %s has no room: %s; use another member, or raise the client port's maxConnections"
              .formatted(port.store().nodeId(), rejection.get()));
      return Optional.empty();
    }
    if (full && !standbys.isEmpty()) {
      evict(standbys.iterator().next(), this::closeStandby);
    }
    if (clients.isEmpty()) {
      queues.clear(); // They have had no events since the last client left.
    }
    topology.refresh(false);
    identities.put(out, rights.identity());
    Outbound older = clients.put(client, out);
    setStandby(client, out, standby);
    if (older != null) {
      older.close(
          Status.ABORTED.withDescription(
              "the client has opened a newer connection to this member"));
    }
    // Read after registering, because events are discarded while there is no client.
    long index = Math.max(0, port.backend().status().appliedIndex());
    return Optional.of(
        Welcome.newBuilder()
            .setMember(port.store().nodeId())
            .setIndex(index)
            .setStandbys(true)
            .setReadsAfterProposals(true)
            .setServesLookups(true)
            .setTopology(topology.latestFor(out)));
  }

  private void closeStandby(Outbound out) {
    out.closeAsFull(port.store().nodeId(), "the member has no room for a standby");
  }

  /** Marks a registered stream as a standby, which drops its watches, or as active. */
  void setStandby(SessionRange client, Outbound out, boolean standby) {
    charge(client, standby ? null : identities.get(out));
    if (!standby) {
      standbys.remove(client);
    } else if (stopped == null) {
      standbys.add(client);
      watches.removeAll(out);
    } else {
      Status status = stopped;
      evict(client, each -> each.close(status));
    }
    inUse = clients.size() - standbys.size();
  }

  /**
   * Ends a client's stream and frees its connection slot immediately, since the client may never
   * read the final status.
   */
  private void evict(SessionRange client, Consumer<Outbound> close) {
    Outbound out = Objects.requireNonNull(clients.get(client));
    close.accept(out);
    leave(client, out);
  }

  /** Moves a client's connection to an identity's account, or to none. */
  private void charge(SessionRange client, @Nullable String identity) {
    String previous = identity == null ? charged.remove(client) : charged.put(client, identity);
    if (previous != null) {
      port.accounts().addClient(previous, -1);
    }
    if (identity != null) {
      port.accounts().addClient(identity, 1);
    }
  }

  private void countWatches(Outbound out, int change) {
    port.accounts().add(Objects.requireNonNull(identities.get(out)), Resource.WATCHES, change);
  }

  void leave(SessionRange client, Outbound out) {
    watches.removeAll(out);
    identities.remove(out);
    if (clients.remove(client, out)) {
      charge(client, null);
      standbys.remove(client);
      inUse = clients.size() - standbys.size();
      if (drain != null) {
        drain.left(out);
      }
    }
  }

  @Override
  public void applied(long index, List<Event> events) {
    if (clients.isEmpty()) {
      return;
    }
    boolean queued = false;
    try {
      if (unrouted.getAndAdd(events.size()) < UNROUTED_MAX) {
        port.loop().execute(() -> route(index, events));
        queued = true;
      }
    } finally {
      if (!queued) {
        unrouted.addAndGet(-events.size());
        skip(index);
      }
    }
  }

  /**
   * Records that an entry's events were dropped. Allocates nothing, since the cause may be an
   * exhausted heap.
   */
  private void skip(long index) {
    long known = skippedIndex.get();
    while (known < index && !skippedIndex.compareAndSet(known, index)) {
      known = skippedIndex.get();
    }
  }

  private void route(long index, List<Event> events) {
    boolean isLast = unrouted.addAndGet(-events.size()) == 0;
    if (!fanOut.begin() && !isLast) {
      skip(index); // the last entry's task reports the gap
      return;
    }
    try {
      reportGap();
      if (index > reportedGap) {
        queues.applied(index, events);
        Map<Outbound, Events.Builder> pushes = select(events);
        pushes.forEach((out, selected) -> out.send(push(index, selected)));
        fanOut.end(pushes.size());
      }
    } catch (RuntimeException | Error e) {
      skip(index);
      throw e;
    }
  }

  private Map<Outbound, Events.Builder> select(List<Event> events) {
    Map<Outbound, Events.Builder> selected = new HashMap<>();
    Set<Outbound> recipients = new HashSet<>();
    String previousName = "";
    for (Event event : events) {
      Outbound holder =
          ReplyKind.reports(event, previousName)
              ? null
              : clients.get(SessionRange.of(event.holder().session()));
      previousName = event.name();
      if (!event.name().isEmpty()) {
        watches.collect(event.name(), recipients);
        recipients.removeIf(watcher -> !watcher.names.contains(event.name()));
      }
      if (holder != null) {
        // The holder gets the event even if it may no longer use this lease name.
        recipients.add(holder);
      }
      if (!recipients.isEmpty()) {
        EventProto proto = ClientCodec.toProto(event);
        recipients.forEach(
            out -> selected.computeIfAbsent(out, _ -> Events.newBuilder()).addEvents(proto));
        recipients.clear();
      }
    }
    return selected;
  }

  private static Response push(long index, Events.Builder events) {
    Response push = Response.newBuilder().setEvents(events.setIndex(index)).build();
    return push.getSerializedSize() > Outbound.CLIENT_BYTES_MAX ? gap(index) : push;
  }

  private static Response gap(long index) {
    return Response.newBuilder().setGapIndex(index).build();
  }

  /** Tells all clients of skipped events. Must precede later events and read responses. */
  void reportGap() {
    long skipped = skippedIndex.get();
    if (skipped > reportedGap) {
      queues.clear();
      broadcast(gap(skipped));
      reportedGap = skipped;
    }
  }

  @Override
  public void replaced(long index) {
    skip(index);
    port.loop().execute(this::reportGap);
  }

  @Override
  public void leaderChanged(Optional<String> leader) {
    port.loop().execute(() -> topology.refresh(leader.isPresent()));
  }

  /**
   * Admits no more clients, and serves the connected ones while they move. Thread-safe.
   *
   * @return completes when all have left, or when waiting longer is unlikely to help
   */
  CompletableFuture<Void> drain(String why) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Status status = unavailable(why);
    port.loop()
        .execute(() -> {
          stopped = status;
          List.copyOf(standbys).forEach(client -> evict(client, each -> each.close(status)));
          if (port.backend().status().members().stream()
              .allMatch(member -> member.id().equals(port.store().nodeId()))) {
            done.complete(null);
          } else {
            drain = new Drain(port.timer(), clients.values(), topology, done);
            drain.proceed();
          }
        });
    return done;
  }

  private Status unavailable(String why) {
    return Status.UNAVAILABLE.withDescription(
        "member %s has stopped: %s".formatted(port.store().nodeId(), why));
  }

  @Override
  public void stopped(String why) {
    Status status = unavailable(why);
    port.loop()
        .execute(() -> {
          stopped = status;
          clients.values().forEach(out -> out.close(status));
        });
  }

  private void broadcast(Response push) {
    clients.values().forEach(out -> out.send(push));
  }
}
