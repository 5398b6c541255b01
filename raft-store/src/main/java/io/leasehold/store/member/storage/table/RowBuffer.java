package io.leasehold.store.member.storage.table;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.core.StoredCheckpoint;
import io.leasehold.store.core.Waiter;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.codec.RowCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Caches rows and coalesces their changes before they are written to RocksDB. A row that changes
 * repeatedly is written once, and a short-lived row not at all, which saves most writes under load.
 * Claim rows are an index of the lease rows, and are derived from them when they are written.
 *
 * <p>Buffering does not affect durability: changes lost in a crash are replayed from the Raft log.
 * Not thread-safe.
 */
final class RowBuffer {

  private static final RowCodec ROWS = new RowCodec();
  private static final ReplyCodec REPLIES = new ReplyCodec();
  private static final int CHARS_PER_TYPICAL_ROW = 256;
  private static final byte[] EMPTY = {};

  final Slots<String, HeldLease> leases;
  final Slots<SessionId, Session> sessions;
  final Slots<SessionId, List<Event>> news;
  final Slots<SessionId, BatchReply> lastReplies;
  final Slots<String, StoredCheckpoint> checkpoints;

  /**
   * The expiries of revoked leases. They are never read through this buffer; the expiry scan reads
   * them from a RocksDB snapshot.
   */
  private final Slots<Claim, Long> revoked = new Slots<>(_ -> Optional.empty(), _ -> 0);

  private final List<Slots<?, ?>> all;
  private final StoredNames names;
  private final ClaimFloors floors;
  private StoreState state;
  private boolean stateChanged;
  private boolean hasStoredValue;

  RowBuffer(Rows rows, StoredNames names, ClaimFloors floors) {
    this.names = names;
    this.floors = floors;
    state = rows.state();
    leases =
        new Slots<>(
            names::read,
            lease -> lease.queue().size() + lease.valueChars() / CHARS_PER_TYPICAL_ROW);
    sessions = new Slots<>(rows::session, _ -> 0);
    news = new Slots<>(rows::news, List::size);
    lastReplies =
        new Slots<>(rows::lastReply, reply -> reply.replies().size() + reply.news().size());
    checkpoints = new Slots<>(rows::checkpoint, row -> row.text().length() / CHARS_PER_TYPICAL_ROW);
    all = List.of(leases, sessions, news, lastReplies, revoked, checkpoints);
  }

  StoreState state() {
    return state;
  }

  /** Whether any change so far had a holder's or waiter's value. */
  boolean hasStoredValue() {
    return hasStoredValue;
  }

  /** Returns the approximate size, in typical rows. */
  int weight() {
    int weight = 0;
    for (Slots<?, ?> slots : all) {
      weight += slots.weight();
    }
    return weight;
  }

  /** Buffers an entry's changes. */
  void add(List<Change> changes) {
    for (Change change : changes) {
      if (change instanceof Change.PutLease put) {
        hasStoredValue |= put.lease().valueChars() > 0;
        leases.update(put.lease().name(), Optional.of(put.lease()));
      } else if (change instanceof Change.RemoveLease remove) {
        leases.update(remove.name(), Optional.empty());
      } else if (!(change instanceof Change.PutClaim || change instanceof Change.RemoveClaim)) {
        addOther(change);
      }
    }
  }

  private void addOther(Change change) {
    switch (change) {
      case Change.PutState put -> {
        state = put.state();
        stateChanged = true;
      }
      case Change.PutSession put ->
          sessions.overwrite(put.session().id(), Optional.of(put.session()));
      case Change.PutLastReply put -> lastReplies.overwrite(put.id(), Optional.of(put.reply()));
      case Change.PutNews put ->
          news.overwrite(
              put.id(), put.news().isEmpty() ? Optional.empty() : Optional.of(put.news()));
      case Change.RemoveSession remove -> {
        sessions.overwrite(remove.id(), Optional.empty());
        news.overwrite(remove.id(), Optional.empty());
        lastReplies.overwrite(remove.id(), Optional.empty());
      }
      case Change.PutRevoked put -> revoked.overwrite(put.claim(), Optional.of(put.expiryNanos()));
      case Change.RemoveRevoked remove -> revoked.overwrite(remove.claim(), Optional.empty());
      case Change.PutCheckpoint put ->
          checkpoints.overwrite(put.checkpoint().name(), Optional.of(put.checkpoint()));
      case Change.RemoveCheckpoint remove -> checkpoints.overwrite(remove.name(), Optional.empty());
      default -> throw new IllegalStateException("no row is defined for " + change);
    }
  }

  /**
   * Moves the changes to a batch, which must then be written. The rows stay cached.
   *
   * @return their weight
   */
  int writeOut(WriteBatch batch) throws RocksDBException {
    if (stateChanged) {
      batch.put(KeyLayout.STATE, ROWS.encode(state));
      stateChanged = false;
    }
    int before = batch.count();
    int weight = leases.writeOut((name, stored, lease) -> write(batch, name, stored, lease));
    weight = Math.max(weight, batch.count() - before);
    // Write sessions after leases: deleting a lease's claims could otherwise recreate the
    // ClaimFloors entry of an ended session.
    weight +=
        sessions.writeOut((id, _, session) -> {
          if (session == null) {
            floors.forget(id);
          }
          write(batch, KeyLayout.session(id), session, ROWS::encode);
        });
    weight += write(batch, news, KeyLayout::news, ROWS::encodeNews);
    weight += write(batch, lastReplies, KeyLayout::lastReply, REPLIES::encode);
    weight += write(batch, checkpoints, KeyLayout::checkpoint, ROWS::encode);
    return weight + write(batch, revoked, KeyLayout::revoked, ROWS::encodeRevoked);
  }

  private void write(
      WriteBatch batch, String name, @Nullable HeldLease stored, @Nullable HeldLease lease)
      throws RocksDBException {
    write(batch, KeyLayout.lease(name), lease, ROWS::encode);
    if (stored == null) {
      names.added(name);
    } else if (lease == null) {
      names.removed(name);
    }
    // Queues keep their order, so one pass finds the claims that stay. A claim that has moved is
    // deleted and then put again.
    List<Claim> after = claims(lease);
    int kept = 0;
    for (Claim claim : claims(stored)) {
      if (kept < after.size() && after.get(kept).equals(claim)) {
        kept++;
      } else {
        batch.delete(KeyLayout.claim(claim));
        floors.removed(claim.session());
      }
    }
    for (Claim claim : after.subList(kept, after.size())) {
      batch.put(KeyLayout.claim(claim), EMPTY);
      floors.added(claim.session());
    }
  }

  /** Brings a session's stored claims up to date with the buffered leases. */
  List<Claim> withChanges(SessionId session, List<Claim> stored) {
    Map<String, Optional<HeldLease>> changed = leases.changes();
    List<Claim> current = new ArrayList<>(stored);
    current.removeIf(claim -> changed.containsKey(claim.name()));
    for (Optional<HeldLease> lease : changed.values()) {
      for (Claim claim : claims(lease.orElse(null))) {
        if (claim.session().equals(session)) {
          current.add(claim);
        }
      }
    }
    return current;
  }

  /** Returns the holder's claim, followed by the waiters'. All are distinct. */
  private static List<Claim> claims(@Nullable HeldLease lease) {
    if (lease == null) {
      return List.of();
    }
    String name = lease.name();
    List<Claim> claims = new ArrayList<>(1 + lease.queue().size());
    claims.add(new Claim(lease.holder().session(), lease.ttlNanos(), name, lease.acquisitionId()));
    for (Waiter waiter : lease.queue()) {
      claims.add(
          new Claim(waiter.holder().session(), waiter.ttlNanos(), name, waiter.acquisitionId()));
    }
    return Collections.unmodifiableList(claims);
  }

  private static <K, V> int write(
      WriteBatch batch, Slots<K, V> slots, Function<K, byte[]> keys, Function<V, byte[]> encoding)
      throws RocksDBException {
    return slots.writeOut((key, _, value) -> write(batch, keys.apply(key), value, encoding));
  }

  private static <V> void write(
      WriteBatch batch, byte[] key, @Nullable V value, Function<V, byte[]> encoding)
      throws RocksDBException {
    if (value == null) {
      batch.delete(key);
    } else {
      batch.put(key, encoding.apply(value));
    }
  }

  /** Drops the cached rows. All changes must have been written. */
  void clear() {
    all.forEach(Slots::clear);
  }
}
