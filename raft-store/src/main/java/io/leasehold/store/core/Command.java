package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

/**
 * A state machine command. Each is safe to apply late or after its session has ended; {@link Batch}
 * handles deduplication.
 */
public sealed interface Command {

  /**
   * Opens the batch's session. Must be the only command of its batch.
   *
   * @param node the node's display name
   * @param ttlNanos how long a session without claims outlives its last renewal
   */
  record OpenSession(String node, long ttlNanos) implements Command {
    public OpenSession {
      requireNonNull(node, "node");
    }
  }

  /**
   * Ends the batch's session and frees all its leases in one entry. For small sessions only. It
   * acts as {@link AbandonSession} once the entry's earlier closes have ended a full batch of
   * claims, which limits the cost of a shared entry.
   */
  record CloseSession() implements Command {}

  /**
   * Closes the batch's session in constant time. All its claims become due, and the leader ends
   * them in later entries. Must be the only command of its batch. Requires entry format 2.
   */
  record AbandonSession() implements Command {}

  /**
   * Requests a lease.
   *
   * @param ttlNanos how long the grant outlives a renewal
   * @param acquisitionId identifies this acquire; increases within the session
   * @param queued whether to queue if the lease is held
   * @param reclaim whether to take over immediately from the same owner in an older session
   * @param value the text to store with the grant, or empty. A value requires entry format 2
   * @param reclaimFrom restricts reclaim to holders whose node name has this prefix. Requires entry
   *     format 2 unless empty
   */
  record Acquire(
      String name,
      String owner,
      long ttlNanos,
      long acquisitionId,
      boolean queued,
      boolean reclaim,
      String value,
      String reclaimFrom)
      implements Command {
    public Acquire {
      requireNonNull(name, "name");
      requireNonNull(owner, "owner");
      requireNonNull(value, "value");
      requireNonNull(reclaimFrom, "reclaimFrom");
    }

    /** Creates a request without a value. */
    public Acquire(
        String name,
        String owner,
        long ttlNanos,
        long acquisitionId,
        boolean queued,
        boolean reclaim) {
      this(name, owner, ttlNanos, acquisitionId, queued, reclaim, "", "");
    }

    /** Returns a copy with the given {@code reclaim} and {@code reclaimFrom}. */
    public Acquire withReclaim(boolean newReclaim, String from) {
      return new Acquire(name, owner, ttlNanos, acquisitionId, queued, newReclaim, value, from);
    }
  }

  /** Asks whether the batch's session still holds a lease with this token. */
  record Confirm(String name, long token) implements Command {
    public Confirm {
      requireNonNull(name, "name");
    }
  }

  /** Releases the grant with this token, and no other. */
  record Release(String name, long token) implements Command {
    public Release {
      requireNonNull(name, "name");
    }
  }

  /** Cancels an acquire: leaves the queue, or releases the resulting grant. */
  record Leave(String name, long acquisitionId) implements Command {
    public Leave {
      requireNonNull(name, "name");
    }
  }

  /** Lists all claims of the batch's session in one reply. For small sessions only. */
  record Reconcile() implements Command {}

  /**
   * Revokes the grant with this token on an operator's behalf.
   *
   * @param reason reported to the holder; at most {@link Limits#REASON_CHARS_MAX} characters
   * @param unsafe whether to free the lease while its holder may still consider it valid
   */
  record Revoke(String name, long token, String reason, boolean unsafe) implements Command {
    public Revoke {
      requireNonNull(name, "name");
      requireNonNull(reason, "reason");
    }
  }

  /**
   * Stores a lease's checkpoint, if the batch's session holds the grant with this token. Requires
   * entry format 3.
   *
   * @param replaceOnly whether to reject a new checkpoint. A member sets it for a client that must
   *     not use the store's reserve
   */
  record SaveCheckpoint(String name, long token, String text, boolean replaceOnly)
      implements Command {
    public SaveCheckpoint {
      requireNonNull(name, "name");
      requireNonNull(text, "text");
    }
  }

  /** Deletes a lease's checkpoint, under the same condition as {@link SaveCheckpoint}. */
  record DeleteCheckpoint(String name, long token) implements Command {
    public DeleteCheckpoint {
      requireNonNull(name, "name");
    }
  }

  /**
   * Deletes the checkpoint of a free lease on an operator's behalf. Requires entry format 3.
   *
   * @param reason for the audit log; at most {@link Limits#REASON_CHARS_MAX} characters
   */
  record DiscardCheckpoint(String name, String reason) implements Command {
    public DiscardCheckpoint {
      requireNonNull(name, "name");
      requireNonNull(reason, "reason");
    }
  }

  /**
   * Permits entry format 3, permanently. It is the first entry of that format, and the leader
   * proposes it once every member reads it.
   */
  record OpenGate() implements Command {}

  /** Expires a claim if it is still due when applied. Proposed by the leader. */
  record Expire(String name, SessionId session, long acquisitionId) implements Command {
    public Expire {
      requireNonNull(name, "name");
      requireNonNull(session, "session");
    }
  }

  /** Expires a session if it is due and has no claims when applied. Proposed by the leader. */
  record ExpireSession(SessionId session) implements Command {
    public ExpireSession {
      requireNonNull(session, "session");
    }
  }
}
