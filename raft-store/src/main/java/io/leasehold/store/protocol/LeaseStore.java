package io.leasehold.store.protocol;

import io.leasehold.LeaseInspector;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The operations of an embedded replica. Thread-safe. Stages complete and watchers run on the
 * store's threads, which must not be blocked.
 */
public interface LeaseStore {

  /** Returns the name of this node. */
  String node();

  /**
   * Makes one attempt to commit and apply a batch.
   *
   * <p>The attempt may never complete if the target member is partitioned, so the caller must apply
   * a timeout. It may retry the batch meanwhile; only the first copy applied takes effect.
   *
   * @param batch the batch; its sequence number makes retries safe
   * @param attempt 0 for the first attempt; higher numbers prefer untried members until a leader is
   *     known again
   * @return the reply, once a replica has applied the batch; fails with {@link ProposeException}
   */
  CompletionStage<BatchReply> propose(Batch batch, int attempt);

  /**
   * Like {@link #propose}, but the batch may share its log entry with those of other sessions.
   *
   * @param maxDelay how long the batch may wait for others; zero sends it with the next entry
   */
  CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt, Duration maxDelay);

  /**
   * Subscribes to the events that this replica applies from now on, in log order. The watcher runs
   * on the apply thread and must return immediately.
   */
  Subscription watch(Watcher watcher);

  /** Like {@link #watch(Watcher)}, but may omit the entries without an event of these leases. */
  default Subscription watch(NameFilter leases, Watcher watcher) {
    return watch(watcher);
  }

  /**
   * Reads this replica's table once it has applied the log up to an index.
   *
   * @return a view of the table; fails with {@link ProposeException} if the replica stops or does
   *     not reach the index within the read timeout
   */
  CompletionStage<Reading> readAt(long index);

  /**
   * Has a quorum confirm, without a log entry, that this replica has applied every entry that was
   * committed before the call. Makes one short attempt.
   *
   * @return an index for a linearizable {@link #readAt}; fails with {@link ProposeException}
   */
  CompletionStage<Long> confirmRead();

  /** Returns this replica's view of itself and the cluster. */
  StoreStatus status();

  /** Returns {@link StoreStatus#appliedIndex()}, cheaply enough to call for each batch. */
  long appliedIndex();

  /** Returns this replica's statistics without blocking on disk I/O. */
  StoreFigures figures();

  /**
   * Returns the number of rejections of one kind since this node started. Counts incoming requests
   * from non-members, and outgoing connections to peers that failed to authenticate.
   */
  long refused(PeerRefusal kind);

  /** Returns the number of remote clients connected to this node. */
  int connectedClients();

  /** Returns how many connections, requests and commands this node's client port has rejected. */
  long clientRejections();

  /** Returns how often this node learned, as a follower, of a decision to replace a slow leader. */
  long leaderReplacements();

  /**
   * Returns the time until this node's certificate, an intermediate or its CA expires: negative
   * afterwards, and empty without TLS. Does no I/O.
   */
  Optional<Duration> timeToCertificateExpiry();

  /**
   * Returns whether this node's certificate, an intermediate or its CA is about to expire or
   * invalid. Does no I/O.
   */
  boolean hasCertificateWarning();

  /**
   * Estimates how many more voters can fail, from this member's latest poll of the others, which
   * may be several seconds old, and misses a damaged table. Returns -1 if it knows no leader or is
   * not a member. Does no I/O.
   */
  int failureTolerance();

  /**
   * Asks the leader to transfer leadership. Takes at most a few seconds, during which batches may
   * be rejected.
   *
   * @param to the id of the new leader
   * @return whether that member is now the leader; fails with {@link ProposeException} if no
   *     transfer was attempted because no leader is known or the member cannot append
   * @throws io.leasehold.InvalidLeaseArgumentException if {@code to} is not a member
   */
  CompletionStage<Boolean> transferLeadership(String to);

  /**
   * Adds a running node with an empty data directory, either as a new member or to replace a member
   * of the same id that lost its data. The node catches up and then votes, unless it was started as
   * a listener. Has no effect if it is already a member.
   *
   * @param member the node's id and advertised address
   * @return completes once the member has been added and serves, and this node has seen the change
   *     unless it lags by seconds; fails with {@link ProposeException}, in which case the
   *     membership is unchanged unless the message says otherwise
   */
  CompletionStage<Void> addMember(Member member);

  /**
   * Removes a member, first transferring leadership if it is the leader. The removed node stops
   * serving requests, and its leases expire.
   *
   * @return completes once the member has been removed, and this node has seen the change unless it
   *     lags by seconds; fails with {@link ProposeException}, for example if the remaining members
   *     would have no quorum
   * @throws io.leasehold.InvalidLeaseArgumentException if {@code id} is not a member or is the last
   *     voter
   */
  CompletionStage<Void> removeMember(String id);

  /**
   * Takes a snapshot of this replica's table, so that its log can be compacted.
   *
   * @return the last index of the newest snapshot, which is an existing one if nothing has been
   *     applied since; fails with {@link ProposeException} if there is none after a few seconds
   */
  CompletionStage<Long> snapshot();

  /**
   * Computes a digest of this replica's table, reading all rows on a separate thread. Replicas at
   * the same index must have equal digests.
   *
   * @param index the minimum applied index; the result gives the actual one
   * @return the digest; fails with {@link ProposeException} if the replica does not reach the index
   *     in time or cannot be read
   */
  CompletionStage<TableDigest> digestAt(long index);

  /**
   * Writes this replica's table and the rest of its log, committed or not, to a file from which
   * {@link StoreNode#restore} creates a new cluster.
   *
   * @param file the target, which must not exist
   * @return the last index in the backup, once the file is complete and durable; fails with {@link
   *     ProposeException}
   */
  CompletionStage<Long> backup(Path file);

  /**
   * Like {@link #backup}, for a caller that has just committed a batch and seen this replica apply
   * it. Omits unapplied log entries and records that a majority confirmed the backup.
   */
  CompletionStage<Long> backupConfirmed(Path file);

  /**
   * Stops this replica permanently because a failure has left the node in an unknown state; {@link
   * #status} then reports it. Neither blocks nor allocates, so it works while the heap is
   * exhausted.
   */
  void abort(Throwable cause);

  /** Receives a replica's events and state changes. */
  interface Watcher {

    /** Reports the events of one entry. Not called for entries without events. */
    void applied(long index, List<Event> events);

    /** A snapshot has replaced the table. The events of the skipped entries are not reported. */
    void replaced(long index);

    /** The leader known to this replica has changed; empty if none is known. */
    default void leaderChanged(Optional<String> leader) {}

    /**
     * This replica has stopped permanently and rejects all batches. Called on any thread.
     *
     * @param why the cause and the remedy
     */
    default void stopped(String why) {}
  }

  /**
   * A replica's table at or after the requested index. Each call reads synchronously on the
   * caller's thread and may see a later index than the previous one.
   */
  interface Reading {

    /** Returns all held leases, ordered by name. */
    Moment all();

    /** Returns one lease, or none if it is free. */
    Moment find(String name);

    /**
     * Returns one page of leases in {@link LeaseInspector#NAME_ORDER}, {@linkplain
     * LeaseReading#withoutQueue without their queues}.
     *
     * @param prefix the start of the names; empty for all
     * @param after the last name of the previous page; empty for the first page
     * @param limit the page size, at least 1; a shorter page is the last
     */
    Moment page(String prefix, String after, int limit);

    /**
     * Like {@link #page}, for several prefixes at one index, in the form of the client protocol.
     *
     * @param prefixes in {@link LeaseInspector#NAME_ORDER}; none may start with another
     */
    LeasePage pageAcross(List<String> prefixes, String after, int limit);

    /**
     * Returns one page of a session's claims.
     *
     * @param after the cursor of the previous page; empty for the first page
     * @param limit the page size, at least 1
     */
    ClaimPage claims(SessionId session, Optional<Claim> after, int limit);

    /** Returns one lease's checkpoint, or none. */
    CheckpointPage findCheckpoint(String name);

    /** Like {@link #page}, for the checkpoints under {@linkplain #pageAcross several prefixes}. */
    CheckpointPage checkpoints(List<String> prefixes, String after, int limit);
  }

  /**
   * The leases held after one log entry.
   *
   * @param index the last entry that the result reflects
   */
  record Moment(long index, List<LeaseReading> leases) {

    public Moment {
      leases = List.copyOf(leases);
    }
  }
}
