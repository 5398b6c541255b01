package io.leasehold.store.clients;

import io.leasehold.store.ClientPortConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.StoreState;
import org.jspecify.annotations.Nullable;

/**
 * Upper bounds for one client's sessions and claims. They start from a count in the table, so they
 * survive a reconnect, and then follow the client's batches. Expiry is not tracked; the table is
 * counted again before anything is rejected. Confined to the port's thread.
 */
final class ClientQuota {

  /** A fifth of the store's capacity is reserved for the members. */
  static final int STORE_SESSIONS_MAX = Limits.DEFAULT.sessions() / 5 * 4;

  static final int STORE_LEASES_MAX = Limits.DEFAULT.leases() / 5 * 4;

  private final Bound sessions;
  private final Bound claims;
  private long index;

  ClientQuota(ClientPortConfig config) {
    this.sessions = new Bound(Command.OpenSession.class, config.maxSessionsPerClient());
    this.claims = new Bound(Command.Acquire.class, config.maxLeasesPerClient());
  }

  /** Returns the log index that the next count must include. */
  long index() {
    return index;
  }

  boolean fits(Batch batch) {
    return sessions.demand(batch) <= sessions.room() && claims.demand(batch) <= claims.room();
  }

  boolean exceedsSessions(Batch batch, StoreState store) {
    return sessions.demand(batch) > (store.sessions() < STORE_SESSIONS_MAX ? sessions.room() : 0);
  }

  int claimsLeft(StoreState store) {
    return store.leases() < STORE_LEASES_MAX ? claims.room() : 0;
  }

  void proposed(Batch batch) {
    sessions.charge(batch);
    claims.charge(batch);
  }

  /**
   * @param reply null if the attempt failed
   */
  void completed(Batch batch, @Nullable BatchReply reply) {
    sessions.inFlight -= sessions.demand(batch);
    claims.inFlight -= claims.demand(batch);
    if (reply == null || reply.index() <= index) {
      return; // a duplicate's reply must not be credited again
    }
    index = reply.index();
    for (Reply each : reply.replies()) {
      if (each instanceof Reply.Released
          || each instanceof Reply.Left
          || each instanceof Reply.HeldByOther) {
        claims.credit();
      }
    }
  }

  /** Starts a count. Only one may run at a time. */
  void counting() {
    sessions.uncounted = sessions.inFlight;
    claims.uncounted = claims.inFlight;
  }

  void counted(Backend.Usage usage) {
    index = Math.max(index, usage.index());
    sessions.reset(usage.sessions());
    claims.reset(usage.claims());
  }

  private static final class Bound {
    private final Class<? extends Command> creator;
    private final int max;
    private boolean known;
    private int used;
    private int inFlight;

    /** The commands that the running count may miss. */
    private int uncounted;

    Bound(Class<? extends Command> creator, int max) {
      this.creator = creator;
      this.max = max;
    }

    int demand(Batch batch) {
      int demand = 0;
      for (Command command : batch.commands()) {
        demand += creator.isInstance(command) ? 1 : 0;
      }
      return demand;
    }

    int room() {
      return known ? Math.max(0, max - used) : 0;
    }

    void charge(Batch batch) {
      int demand = demand(batch);
      used += demand;
      inFlight += demand;
      uncounted += demand;
    }

    void credit() {
      used = Math.max(0, used - 1);
    }

    void reset(int counted) {
      known = true;
      used = counted + uncounted;
    }
  }
}
