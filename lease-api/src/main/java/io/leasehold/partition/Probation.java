package io.leasehold.partition;

import io.leasehold.LeaseEvent;
import io.leasehold.internal.partition.LeaseNames;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which newcomers may be part of a crash loop, and so get no share yet. A registration
 * outlives its process by a TTL, and partitions moved to it would be idle for that time.
 *
 * <p>A crash loop is suspected if the previous worker with the newcomer's owner does not
 * {@linkplain LeaseNames#present confirm that it is alive}, or if the registrations of two workers
 * have recently expired soon after joining. Not thread-safe.
 *
 * <p>In the first case, the probation lasts two TTLs. The second case counts registrations that
 * expired in the last ten minutes, within six TTLs of joining. The newcomer must then stay
 * registered one TTL longer than those workers lasted. Only this case detects a process whose owner
 * changes with each restart. A restart after a graceful leave is an ordinary join.
 */
final class Probation {

  /** Twice the longest restart delay of Kubernetes. */
  private static final Duration CRASH_MEMORY = Duration.ofMinutes(10);

  private static final int CRASHES_IN_A_LOOP = 2;
  private static final int UNCONFIRMED_TTLS = 2;

  private record Crash(String id, long at, long lifetime) {}

  private final class Member {
    final String id;
    final String owner;
    final long token;
    final long seenAt = clock.now();
    boolean joinSeen;

    /** Whether the local worker has confirmed to this newcomer that it is alive. */
    boolean presenceConfirmed;

    long requiredAge;
    @Nullable String silentPredecessor;

    Member(String id, long token) {
      this.id = id;
      this.owner = LeaseNames.ownerOf(id);
      this.token = token;
    }

    boolean isNew() {
      return clock.since(seenAt) < UNCONFIRMED_TTLS * clock.ttl;
    }
  }

  private final LeaseNames names;
  private final String ownId;
  private final WorkerClock clock;
  private final Map<String, Member> members = new HashMap<>();
  private final Deque<Crash> crashes = new ArrayDeque<>();

  Probation(LeaseNames names, String ownId, WorkerClock clock) {
    this.names = names;
    this.ownId = ownId;
    this.clock = clock;
  }

  /** Applies an event, and returns whether it is a worker's confirmation that it is alive. */
  boolean apply(LeaseEvent event) {
    String id = names.workerIn(event.name());
    if (!GroupView.isHeld(event)) {
      left(id, event.kind() == LeaseEvent.Kind.EXPIRED);
    } else if (id.equals(event.owner())) {
      joined(id, event);
    } else if (names.presentIn(event.name()).equals(event.owner())) {
      confirmed(names.presentIn(event.name()), event.value());
      return true;
    }
    return false;
  }

  private void joined(String id, LeaseEvent event) {
    Member known = members.get(id);
    if (known != null && known.token == event.fencingToken()) {
      return;
    }
    // Forget old crashes, and any recorded for this id: a worker that returns under its id was only
    // disconnected or paused.
    crashes.removeIf(it -> it.id().equals(id) || clock.since(it.at()) > clock.ticks(CRASH_MEMORY));
    Member member = new Member(id, event.fencingToken());
    member.joinSeen = event.kind() == LeaseEvent.Kind.GRANTED && !id.equals(ownId);
    if (member.joinSeen) {
      member.silentPredecessor =
          siblings(member)
              .max(Comparator.comparingLong(it -> it.token))
              .map(it -> it.id)
              .filter(it -> !it.equals(ownId))
              .orElse(null);
      if (crashes.size() == CRASHES_IN_A_LOOP) {
        member.requiredAge =
            crashes.stream().mapToLong(Crash::lifetime).max().orElseThrow() + clock.ttl;
      }
    }
    members.put(id, member);
  }

  private void left(String id, boolean expired) {
    Member member = members.remove(id);
    if (member == null) {
      return;
    }
    long lifetime = clock.since(member.seenAt);
    if (!expired) {
      members.values().stream()
          .filter(it -> id.equals(it.silentPredecessor))
          .forEach(it -> it.silentPredecessor = null);
    } else if (member.joinSeen && lifetime <= clock.longRun) {
      crashes.add(new Crash(id, clock.now(), lifetime));
      if (crashes.size() > CRASHES_IN_A_LOOP) {
        crashes.remove();
      }
    }
  }

  private void confirmed(String predecessor, String newcomer) {
    Member member = members.get(newcomer);
    if (member != null) {
      member.presenceConfirmed |= predecessor.equals(ownId);
      if (predecessor.equals(member.silentPredecessor)) {
        member.silentPredecessor = null;
      }
    }
  }

  private Stream<Member> siblings(Member member) {
    return members.values().stream()
        .filter(it -> it.owner.equals(member.owner) && !it.id.equals(member.id));
  }

  boolean appliesTo(String id) {
    Member member = members.get(id);
    return member != null
        && (clock.since(member.seenAt) < member.requiredAge
            || (member.silentPredecessor != null && member.isNew()));
  }

  /** Returns the workers whose probation reaches half a TTL with this tick. */
  Stream<String> newlyDelayed() {
    return members.values().stream()
        .filter(it -> clock.since(it.seenAt) == clock.ttl / 2)
        .map(it -> it.id)
        .filter(this::appliesTo);
  }

  /**
   * Returns the next newer worker with the same owner, if it still needs this worker to confirm
   * that it is alive.
   */
  Optional<String> awaitingThisWorker() {
    Member self = members.get(ownId);
    return self == null
        ? Optional.empty()
        : siblings(self)
            .filter(it -> it.token > self.token)
            .min(Comparator.comparingLong(it -> it.token))
            .filter(it -> !it.presenceConfirmed && it.isNew())
            .map(it -> it.id);
  }
}
