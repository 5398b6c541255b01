package io.leasehold.raft.internal.remote;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.core.Event;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.Watchers;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Delivers events to subscribers in log order, and restores their watches on each new stream.
 * Confined to the strand.
 */
final class Subscriptions {

  private static final QueuedLogger LOG = QueuedLogger.of(Subscriptions.class);
  private static final NameFilter ALL = NameFilter.prefix("");

  private final Watchers subscribers = new Watchers();
  private final Map<LeaseStore.Watcher, Subscription> registrations = new HashMap<>();
  private final Map<LeaseStore.Watcher, NameFilter> filters = new HashMap<>();
  private final Map<NameFilter, Integer> subscribersByFilter = new LinkedHashMap<>();
  private @Nullable MemberStream stream;

  /** The highest log index of any delivered event, read, or notification of missed events. */
  private long seenIndex;

  /**
   * The log index up to which subscribers were last notified that they may have missed events.
   * Events at or below it, which a lagging member may still send, are dropped.
   */
  private long gapIndex;

  /**
   * @param filter the leases to watch, or null for those of this client's sessions
   */
  void add(LeaseStore.Watcher subscriber, @Nullable NameFilter filter) {
    registrations.put(subscriber, subscribers.add(subscriber, filter));
    if (filter != null) {
      // Subscribers beyond the member's watch limit share one watch of all leases. That works
      // because each subscriber filters its own events.
      boolean fits =
          subscribersByFilter.size() < ClientProtocol.WATCHES_MAX - 1
              || subscribersByFilter.containsKey(filter);
      NameFilter used = fits ? filter : ALL;
      filters.put(subscriber, used);
      if (subscribersByFilter.merge(used, 1, Integer::sum) == 1) {
        send(Request.newBuilder().setWatch(toProto(used)));
      }
    }
  }

  void remove(LeaseStore.Watcher subscriber) {
    Subscription registration = registrations.remove(subscriber);
    if (registration != null) {
      registration.close();
    }
    NameFilter filter = filters.remove(subscriber);
    if (filter != null
        && subscribersByFilter.computeIfPresent(filter, (_, count) -> count == 1 ? null : count - 1)
            == null) {
      send(Request.newBuilder().setUnwatch(toProto(filter)));
    }
  }

  boolean isWatching() {
    return !filters.isEmpty();
  }

  private static Watch toProto(NameFilter filter) {
    return Watch.newBuilder().setName(filter.text()).setPrefix(!filter.exact()).build();
  }

  private void send(Request.Builder request) {
    MemberStream target = stream;
    if (target != null && !target.isClosed()) {
      target.send(
          request,
          response -> {
            if (response.hasFailure()) {
              target.fail(
                  "it rejected a watch: " + Quoted.line(response.getFailure().getMessage()));
            }
          });
    }
  }

  /**
   * Changes over to a new stream, and closes the previous one.
   *
   * @param recreated whether the member belongs to a new cluster, whose log has other indexes
   */
  void connected(MemberStream next, boolean recreated) {
    if (recreated) {
      seenIndex = 0;
    }
    MemberStream previous = stream;
    stream = next;
    subscribersByFilter
        .keySet()
        .forEach(filter -> send(Request.newBuilder().setWatch(toProto(filter))));
    if (previous != null) {
      gap(next.startIndex());
      previous.close();
    }
  }

  void pushed(Response message) {
    if (message.hasEvents() && message.getEvents().getIndex() > gapIndex) {
      long index = message.getEvents().getIndex();
      List<Event> events = ClientCodec.events(message.getEvents());
      observed(index);
      subscribers.of(events).forEach(subscriber -> subscriber.applied(index, events));
    } else if (message.hasGapIndex()) {
      gap(message.getGapIndex());
    } else if (message.hasTopology()) {
      leaderChanged(message.getTopology());
    }
  }

  /** Notes that the client has seen the state at an index. */
  void observed(long index) {
    seenIndex = Math.max(seenIndex, index);
  }

  /** Returns the lowest index at which a read does not go back in time. */
  long seenIndex() {
    return seenIndex;
  }

  /**
   * Handles a new entry whose index had been seen before it was proposed. The cluster has been
   * recreated by members that report no cluster id, and its events would otherwise be dropped as
   * repeats.
   */
  void logRestarted(long index) {
    LOG.warn(
        "The cluster's log went back from index {} to {}; if it was recreated, fencing tokens have restarted too",
        seenIndex,
        index);
    seenIndex = 0;
    gap(index);
  }

  private void gap(long index) {
    observed(index);
    gapIndex = seenIndex;
    subscribers.all().forEach(subscriber -> subscriber.replaced(gapIndex));
  }

  void leaderChanged(Topology topology) {
    subscribers
        .all()
        .forEach(subscriber -> subscriber.leaderChanged(ConnectionStatus.leaderIn(topology)));
  }

  void stop(String why) {
    subscribers.all().forEach(subscriber -> subscriber.stopped(why));
  }
}
