package io.leasehold.partition;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseEvent.Kind;
import io.leasehold.internal.partition.LeaseNames;
import io.leasehold.internal.partition.Registration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A group's workers and the holders of its partitions, as one worker's watch has reported them.
 * Updated by one thread at a time; {@link #ownerOf} and {@link #ranked} are thread-safe.
 */
final class GroupView {

  /** A worker. Its registration is null if another version wrote it. */
  record Peer(String id, long token, @Nullable Registration registration) {}

  /** A worker that has the same format version and partition count as the local one. */
  record Ranked(String id, long token, Registration registration) {
    Ranked withCap(int cap) {
      return new Ranked(id, token, registration.withCap(cap));
    }
  }

  private static final Comparator<Ranked> RANK_ORDER =
      Comparator.comparing((Ranked it) -> it.registration().priority(), Comparator.reverseOrder())
          .thenComparingLong(Ranked::token);

  final Holders holders;

  private final LeaseNames names;
  private final int count;
  private final String scheme;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();
  private final Set<String> failing = new HashSet<>();
  private final Set<Integer> heldUnderOtherScheme = new HashSet<>();

  GroupView(LeaseNames names, Registration own) {
    this.names = names;
    this.count = own.count();
    this.scheme = own.scheme();
    this.holders = new Holders(count);
  }

  /**
   * Returns whether the lease is held after an event. A revoked lease counts as free, because no
   * further event follows an unsafe revocation.
   */
  static boolean isHeld(LeaseEvent event) {
    return event.kind() == Kind.CURRENT || event.kind() == Kind.GRANTED;
  }

  /** Applies an event, and returns whether it may change the plan. */
  boolean apply(LeaseEvent event, Plan plan) {
    boolean held = isHeld(event);
    OptionalInt number = names.partitionIn(event.name());
    if (number.isEmpty()) {
      return applyToWorker(event, held);
    }
    int partition = number.getAsInt();
    boolean foreign = held && !event.value().isEmpty() && !event.value().equals(scheme);
    boolean schemesChanged =
        foreign ? heldUnderOtherScheme.add(partition) : heldUnderOtherScheme.remove(partition);
    if (partition >= count) {
      return schemesChanged;
    }
    String next = held ? requireNonNull(event.owner()) : null;
    String previous = holders.put(partition, next, event.fencingToken());
    String planned = plan.workerOf(partition);
    boolean followsPlan =
        next != null ? next.equals(planned) : previous == null || !previous.equals(planned);
    return schemesChanged || !followsPlan;
  }

  private boolean applyToWorker(LeaseEvent event, boolean held) {
    String reporter = names.failingIn(event.name());
    if (!reporter.isEmpty()) {
      return (held && reporter.equals(event.owner()))
          ? failing.add(reporter)
          : failing.remove(reporter);
    }
    String id = names.workerIn(event.name());
    if (!held) {
      return peers.remove(id) != null;
    }
    if (!id.equals(event.owner()) || event.value().isEmpty()) {
      return false; // an unrelated lease under the same prefix
    }
    Peer peer = new Peer(id, event.fencingToken(), Registration.parse(event.value()).orElse(null));
    return !peer.equals(peers.put(id, peer));
  }

  boolean hasWorkers() {
    return !peers.isEmpty();
  }

  /** Returns whether a worker reports that all its tasks fail. */
  boolean isFailing(String id) {
    return failing.contains(id);
  }

  boolean hasWorker(String id) {
    return peers.containsKey(id);
  }

  boolean hasWorker(String id, long token) {
    Peer peer = peers.get(id);
    return peer != null && peer.token() == token;
  }

  /**
   * Returns the oldest worker if its format version or partition count differs from this worker's.
   * The oldest worker's values apply to the whole group.
   */
  Optional<Peer> conflict() {
    return peers.values().stream()
        .min(Comparator.comparingLong(Peer::token))
        .filter(oldest -> !agrees(oldest));
  }

  /**
   * Returns whether any partition is held under another format version or partition count, so that
   * its task may still be running.
   */
  boolean isHeldUnderOtherScheme() {
    return !heldUnderOtherScheme.isEmpty();
  }

  /** Returns the workers with our version and count: by priority, then oldest first. */
  List<Ranked> ranked() {
    return peers.values().stream()
        .filter(this::agrees)
        .map(peer -> new Ranked(peer.id(), peer.token(), requireNonNull(peer.registration())))
        .sorted(RANK_ORDER)
        .toList();
  }

  private boolean agrees(Peer peer) {
    return peer.registration() != null && peer.registration().count() == count;
  }

  /** Returns empty if the partition is free, or its holder has left the group. */
  Optional<PartitionOwner> ownerOf(int partition) {
    Holders.Grant holder = holders.grant(partition);
    if (holder == null) {
      return Optional.empty();
    }
    return Optional.ofNullable(peers.get(holder.id()))
        .filter(this::agrees)
        .map(Peer::registration)
        .map(it -> new PartitionOwner(LeaseNames.ownerOf(holder.id()), it.value(), holder.token()));
  }
}
