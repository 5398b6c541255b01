package io.leasehold.store.member.port.clients;

import io.leasehold.internal.provider.TimedOwner;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.ReplyKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Upper bounds for one client's sessions and claims. They start from a count in the table, so they
 * survive a reconnect, and then follow the client's batches. Expiry and closed sessions are not
 * tracked; the table is counted again before anything is rejected. Confined to the port's thread.
 *
 * <p>A release makes room before its outcome is known, so that a client at its limit can exchange
 * leases in one batch. If it frees nothing, the client is over its limit and must release more
 * before it can acquire again. This advance credit is capped, which bounds the excess.
 *
 * <p>A client whose releases free nothing can thus reach twice its limit on leases.
 */
final class ClientQuota {

  /** The number of acquires in a batch that moves a timed lease to another session. */
  private static final int ACQUIRES_PER_MOVE = 2;

  /** The claims beyond the limit for a split brain resolver, which shards must not crowd out. */
  private static final int RESOLVER_RESERVE = 2;

  private final int sessionsMax;
  private final int claimsMax;

  /**
   * The usage last counted in the table, adjusted for the batches that have completed since; null
   * if there is no valid count.
   */
  private @Nullable Use settled;

  private Use inFlight = Use.NONE;
  private int releasesInFlight;

  /**
   * The batches that completed while the table is being counted, which the count may miss; null if
   * no count is in progress.
   */
  private @Nullable List<Completed> duringCount;

  private long index;

  ClientQuota(ClientPortConfig config) {
    this.sessionsMax = config.maxSessionsPerClient();
    this.claimsMax = config.maxLeasesPerClient();
  }

  record Use(int sessions, int claims) {
    static final Use NONE = new Use(0, 0);

    /** Returns the maximum number of sessions and claims that a batch can add. */
    static Use of(Batch batch) {
      int sessions = 0;
      int claims = 0;
      for (Command command : batch.commands()) {
        CommandKind<?> kind = CommandKind.of(command);
        sessions +=
            kind.usage() == CommandKind.Usage.ADDS_SESSION && kind.ttlNanos(command) > 0 ? 1 : 0;
        claims += kind.usage() == CommandKind.Usage.ADDS_CLAIM ? 1 : 0;
      }
      return new Use(sessions, claims);
    }

    Use plus(Use other) {
      return new Use(sessions + other.sessions, claims + other.claims);
    }

    /**
     * Raises a negative claim count to zero. A client may release claims that it acquired through
     * another member, which were never counted here.
     */
    Use notNegative() {
      return new Use(sessions, Math.max(0, claims));
    }

    Use minus(Use other) {
      return new Use(sessions - other.sessions, claims - other.claims);
    }
  }

  private record Completed(long index, Use change) {}

  /** Returns the log index that the next count must include. */
  long index() {
    return index;
  }

  boolean fits(Batch batch) {
    Use demand = Use.of(batch);
    Use room = room(batch);
    return demand.sessions() <= room.sessions() && demand.claims() <= room.claims();
  }

  boolean exceedsSessions(Batch batch) {
    return Use.of(batch).sessions() > room(batch).sessions();
  }

  /** Returns how many of a batch's acquires may be proposed. */
  int claimsLeft(Batch batch) {
    return room(batch).claims();
  }

  private Use room(Batch batch) {
    if (settled == null) {
      return Use.NONE;
    }
    Use used = settled.plus(inFlight);
    int advance =
        Math.min(releasesInFlight + releases(batch), Math.max(claimsMax, ACQUIRES_PER_MOVE));
    return new Use(
        atLeastZero((long) sessionsMax - used.sessions()),
        atLeastZero((long) claimsMax + reserveOf(batch) - used.claims() + advance));
  }

  static int reserveOf(Batch batch) {
    for (Command command : batch.commands()) {
      if (!(command instanceof Command.Acquire acquire && TimedOwner.isResolver(acquire.owner()))) {
        return 0;
      }
    }
    return RESOLVER_RESERVE;
  }

  private static int atLeastZero(long room) {
    return Math.clamp(room, 0, Integer.MAX_VALUE);
  }

  /**
   * Returns the number of claims credited to a batch in advance: one per command that ends a claim,
   * or both acquires of a timed lease's move, which adds no claim overall.
   */
  static int releases(Batch batch) {
    if (movesTimedLease(batch.commands())) {
      return ACQUIRES_PER_MOVE;
    }
    int releases = 0;
    for (Command command : batch.commands()) {
      releases += CommandKind.of(command).usage() == CommandKind.Usage.ENDS_CLAIM ? 1 : 0;
    }
    return releases;
  }

  /**
   * Whether the commands move a timed lease to another session: one acquire that checks the
   * client's own grant, followed by one that reclaims it.
   */
  private static boolean movesTimedLease(List<Command> commands) {
    return commands.size() == ACQUIRES_PER_MOVE
        && commands.get(0) instanceof Command.Acquire probe
        && commands.get(1) instanceof Command.Acquire reclaim
        && reclaim.reclaim()
        && reclaim.name().equals(probe.name())
        && reclaim.owner().equals(probe.owner());
  }

  void proposed(Batch batch) {
    inFlight = inFlight.plus(Use.of(batch));
    releasesInFlight += releases(batch);
  }

  /**
   * @param reply null if the attempt failed
   */
  void completed(Batch batch, @Nullable BatchReply reply) {
    Use change = Use.of(batch);
    inFlight = inFlight.minus(change);
    releasesInFlight -= releases(batch);
    if (reply != null && reply.index() > index) { // a duplicate's reply must not be credited again
      index = reply.index();
      // A retry without commands earns no credit: its stored reply may be for acquires that this
      // member never charged to the quota.
      change = change.minus(new Use(0, batch.commands().isEmpty() ? 0 : unusedClaims(reply)));
    }
    if (settled != null) {
      settled = settled.plus(change).notNegative();
    }
    if (duringCount != null && !change.equals(Use.NONE)) {
      duringCount.add(new Completed(reply == null ? Long.MAX_VALUE : reply.index(), change));
    }
  }

  private static int unusedClaims(BatchReply reply) {
    int unused = 0;
    for (Reply each : reply.replies()) {
      unused +=
          switch (ReplyKind.of(each)) {
            case RELEASED, CLAIM_UNUSED -> 1;
            case GRANTED, LISTED, CLOSED, NO_CHANGE -> 0;
          };
    }
    return unused;
  }

  void discardCount() {
    settled = null;
  }

  /** Records the start of a count of the client's rows. Only one count may run at a time. */
  void counting() {
    duringCount = new ArrayList<>();
  }

  /**
   * @param usage null if the count failed
   */
  void counted(Backend.@Nullable Usage usage) {
    if (usage != null && duringCount != null) {
      index = Math.max(index, usage.index());
      settled =
          duringCount.stream()
              .filter(batch -> batch.index() > usage.index())
              .map(Completed::change)
              .reduce(new Use(usage.sessions(), usage.claims()), Use::plus)
              .notNegative();
    }
    duringCount = null;
  }
}
