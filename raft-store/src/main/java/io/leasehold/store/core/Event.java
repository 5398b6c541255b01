package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

/** A state change, reported in log order on every replica. */
public sealed interface Event {

  /** Returns the new holder for a grant, and otherwise the former holder or waiter. */
  Holder holder();

  /** Returns the lease name; empty for the start or end of a session. */
  default String name() {
    return "";
  }

  /**
   * The lease was granted.
   *
   * @param value the grant's value; always empty in a {@link BatchReply}, which goes to the holder
   */
  record Granted(
      String name, Holder holder, long token, long ttlNanos, long acquisitionId, String value)
      implements Event {
    public Granted {
      requireNonNull(name, "name");
      requireNonNull(holder, "holder");
      requireNonNull(value, "value");
    }

    /** Creates the event for a grant without a value. */
    public Granted(String name, Holder holder, long token, long ttlNanos, long acquisitionId) {
      this(name, holder, token, ttlNanos, acquisitionId, "");
    }

    Granted withoutValue() {
      return value.isEmpty() ? this : new Granted(name, holder, token, ttlNanos, acquisitionId);
    }
  }

  /** The holder released the lease. */
  record Released(String name, Holder holder, long token) implements Event {
    public Released {
      requireNonNull(name, "name");
      requireNonNull(holder, "holder");
    }
  }

  /** The session was not renewed within the lease's TTL. */
  record Expired(String name, Holder holder, long token) implements Event {
    public Expired {
      requireNonNull(name, "name");
      requireNonNull(holder, "holder");
    }
  }

  /** Another acquire found the lease expired, or reclaimed it. Its grant follows. */
  record TakenOver(String name, Holder holder, long token, Holder by) implements Event {
    public TakenOver {
      requireNonNull(name, "name");
      requireNonNull(holder, "holder");
      requireNonNull(by, "by");
    }
  }

  /** An operator revoked the grant. Unless {@code freed}, a later event frees the lease. */
  record Revoked(String name, Holder holder, long token, String reason, boolean freed)
      implements Event {
    public Revoked {
      requireNonNull(name, "name");
      requireNonNull(holder, "holder");
      requireNonNull(reason, "reason");
    }
  }

  /** A waiter was dequeued because its session was not renewed within the requested TTL. */
  record Skipped(String name, Holder holder, long acquisitionId) implements Event {
    public Skipped {
      requireNonNull(name, "name");
      requireNonNull(holder, "holder");
    }
  }

  /** A session was opened. Its holder has an empty owner. */
  record SessionOpened(Holder holder) implements Event {
    public SessionOpened {
      requireNonNull(holder, "holder");
    }
  }

  /** A session was closed or expired, after all its claims. Its holder has an empty owner. */
  record SessionEnded(Holder holder) implements Event {
    public SessionEnded {
      requireNonNull(holder, "holder");
    }
  }
}
