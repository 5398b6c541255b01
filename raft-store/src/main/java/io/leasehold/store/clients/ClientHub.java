package io.leasehold.store.clients;

import io.leasehold.store.LeaseStore;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.codec.ClientCodec;
import io.leasehold.store.codec.proto.ClientProtos.Events;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.store.codec.proto.ClientProtos.Topology;
import io.leasehold.store.codec.proto.ClientProtos.Welcome;
import io.leasehold.store.codec.proto.EventProto;
import io.leasehold.store.core.Event;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The connected clients, to which it pushes the replica's events and the topology. The watcher
 * methods and {@link #size} are thread-safe; the rest is confined to the port's thread.
 */
final class ClientHub implements LeaseStore.Watcher {

  /** Leader changes are pushed immediately; the rest of the topology is polled. */
  static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** If more events await the port's thread, clients are told of a gap instead. */
  static final int UNROUTED_MAX = 50_000;

  /** The number of clients from which their reconnects are spread over time. */
  static final int CROWD_MIN = 32;

  private static final int RECONNECT_MILLIS_PER_CLIENT = 16;

  /** The pause between two clients that a closing member sends away, and the limit for all. */
  static final Duration DRAIN_STEP = Duration.ofMillis(12);

  static final Duration DRAIN_MAX = Duration.ofSeconds(10);

  final Outbound.Backlog backlog = new Outbound.Backlog();
  final WatchIndex<Outbound> watches = new WatchIndex<>();

  private final PortContext port;
  private final Map<SessionRange, Outbound> clients = new ConcurrentHashMap<>();
  private final AtomicInteger unrouted = new AtomicInteger();
  private final AtomicLong skippedIndex = new AtomicLong();
  private long reportedGap;
  private long topologyVersion;

  /** The number of clients within a factor of two, so that the topology rarely changes. */
  private int crowd;

  private Topology topology = Topology.getDefaultInstance();
  private Timer.Cancellable poll = () -> {};
  private @Nullable Status stopped;

  ClientHub(PortContext port) {
    this.port = port;
  }

  int size() {
    return clients.size();
  }

  /** Registers a client, or ends its stream and returns empty. */
  Optional<Welcome.Builder> join(SessionRange client, Outbound out) {
    if (stopped != null) {
      out.close(stopped);
      return Optional.empty();
    }
    if (clients.size() >= port.config().maxConnections() && !clients.containsKey(client)) {
      out.reject(
          Status.RESOURCE_EXHAUSTED,
          "member %s has its limit of %s clients; use another member, or raise the client port's maxConnections"
              .formatted(port.store().nodeId(), port.config().maxConnections()));
      return Optional.empty();
    }
    refresh();
    Outbound older = clients.put(client, out);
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
            .setTopology(topologyFor(out)));
  }

  void leave(SessionRange client, Outbound out) {
    clients.remove(client, out);
    watches.removeAll(out);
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

  /** Allocates nothing, since the cause may be an exhausted heap. */
  private void skip(long index) {
    long known = skippedIndex.get();
    while (known < index && !skippedIndex.compareAndSet(known, index)) {
      known = skippedIndex.get();
    }
  }

  private void route(long index, List<Event> events) {
    unrouted.addAndGet(-events.size());
    try {
      reportGap();
      if (index > reportedGap) {
        select(events).forEach((out, selected) -> out.send(push(index, selected)));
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
          isInReply(event, previousName)
              ? null
              : clients.get(SessionRange.of(event.holder().session()));
      previousName = event.name();
      if (holder != null) {
        recipients.add(holder);
      }
      if (!event.name().isEmpty()) {
        watches.collect(event.name(), recipients);
      }
      if (!recipients.isEmpty()) {
        EventProto proto = ClientCodec.toProto(event);
        recipients.forEach(
            out -> selected.computeIfAbsent(out, any -> Events.newBuilder()).addEvents(proto));
        recipients.clear();
      }
    }
    return selected;
  }

  /**
   * Whether the holder's own command caused the event. A hand-over always follows another event of
   * its lease.
   */
  private static boolean isInReply(Event event, String previousName) {
    return event instanceof Event.Released
        || (event instanceof Event.Granted && !event.name().equals(previousName));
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
    port.loop().execute(() -> refresh(leader.isPresent()));
  }

  /**
   * Admits no more clients and sends a crowd away one by one, serving the rest meanwhile.
   * Thread-safe.
   *
   * @return completes when too few are left to overload the other members
   */
  CompletableFuture<Void> drain(String why) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Status status = unavailable(why);
    port.loop()
        .execute(
            () -> {
              stopped = status;
              List<Outbound> excess = clients.values().stream().skip(CROWD_MIN).toList();
              long stepNanos =
                  Math.min(DRAIN_STEP.toNanos(), DRAIN_MAX.toNanos() / (excess.size() + 1));
              for (int i = 0; i < excess.size(); i++) {
                Outbound out = excess.get(i);
                port.timer().schedule(Duration.ofNanos(i * stepNanos), () -> out.close(status));
              }
              port.timer()
                  .schedule(Duration.ofNanos(excess.size() * stepNanos), () -> done.complete(null));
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
        .execute(
            () -> {
              stopped = status;
              clients.values().forEach(out -> out.close(status));
            });
  }

  private void refresh() {
    refresh(false);
  }

  /**
   * @param leaderReady pushes even an unchanged topology, which ends the clients' backoff
   */
  private void refresh(boolean leaderReady) {
    poll.cancel();
    poll =
        port.timer()
            .schedule(
                POLL_INTERVAL,
                () -> {
                  if (!clients.isEmpty()) {
                    refresh();
                  }
                });
    reportGap();
    Topology current = topology(port.backend().status());
    if (leaderReady || !current.equals(topology)) {
      // A crowd learns of an election with its next responses, instead of slowing it down.
      boolean lazy = crowd >= CROWD_MIN && topology.getReconnectSpreadMillis() > 0;
      topology = current;
      topologyVersion++;
      for (Outbound out : clients.values()) {
        if (!lazy || out.awaitsLeader) {
          pushTopology(out);
        }
      }
    }
  }

  /** Sends the topology unless the client has it. */
  void pushTopology(Outbound out) {
    if (out.topologyVersion != topologyVersion) {
      out.send(Response.newBuilder().setTopology(topologyFor(out)).build());
    }
  }

  private Topology topologyFor(Outbound out) {
    out.topologyVersion = topologyVersion;
    out.awaitsLeader = !topology.getNotReady().isEmpty();
    return topology;
  }

  private Topology topology(StoreStatus status) {
    if (clients.size() >= 2 * crowd || (clients.size() < crowd / 2 && stopped == null)) {
      crowd = Integer.highestOneBit(clients.size());
    }
    Topology.Builder current =
        Topology.newBuilder()
            .setReconnectSpreadMillis(crowd < CROWD_MIN ? 0 : crowd * RECONNECT_MILLIS_PER_CLIENT);
    for (Member member : status.members()) {
      port.backend()
          .clientAddress(member.id())
          .ifPresent(
              address -> current.addMembersBuilder().setMember(member.id()).setAddress(address));
    }
    status
        .leader()
        .ifPresentOrElse(
            current::setLeader,
            () -> current.setNotReady("member " + status.node() + " knows no leader"));
    status.failure().or(status::waitsFor).ifPresent(current::setNotReady);
    return current.build();
  }

  private void broadcast(Response push) {
    clients.values().forEach(out -> out.send(push));
  }
}
