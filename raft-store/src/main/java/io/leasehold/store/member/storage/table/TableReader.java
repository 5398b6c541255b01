package io.leasehold.store.member.storage.table;

import io.leasehold.store.TableDigest;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.core.StoredCheckpoint;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.codec.RowCodec;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A consistent view of the table at one index. Reads synchronously; not thread-safe. Close it
 * promptly, because it retains the disk space of overwritten rows. Every method may throw {@link
 * TableException}, for example after the table is closed.
 */
public final class TableReader implements ExpiryView, AutoCloseable {

  private final Database database;
  private final Database.View view;
  private final Rows rows;
  private final ClaimFloors floors;
  private final RowCodec.Applied applied;
  private final StoreState state;
  private long nowNanos;

  TableReader(Database database, ClaimFloors floors) {
    this.floors = floors;
    this.database = database;
    this.view = database.snapshotView();
    this.rows = new Rows(database, view);
    try {
      this.applied = rows.applied().orElse(new RowCodec.Applied(0, 0));
      this.state = rows.state();
      this.nowNanos = state.leaseTimeNanos();
    } catch (TableException e) {
      database.close(view);
      throw e;
    }
  }

  /** Counts the leases' remaining time from a leader's clock, unless the table is more recent. */
  public TableReader notBefore(long term, long leaseTimeNanos) {
    if (applied.term() <= term) {
      nowNanos = Math.max(nowNanos, leaseTimeNanos);
    }
    return this;
  }

  public long appliedIndex() {
    return applied.index();
  }

  @Override
  public StoreState state() {
    return state;
  }

  /** Returns all held leases, ordered by the UTF-8 bytes of their names. */
  public List<LeaseReading> leases() {
    return scan(List.of(""), "", Integer.MAX_VALUE, (reading, _) -> reading);
  }

  /**
   * Returns the leases with a prefix whose names follow {@code after}, up to a positive limit.
   * Omits the queues, which can take over a megabyte each.
   */
  public List<LeaseReading> page(String prefix, String after, int limit) {
    return scan(List.of(prefix), after, limit, (reading, _) -> reading.withoutQueue());
  }

  /** Like {@link #page}, for ordered prefixes, in the form of the client protocol. */
  public LeasePage encodedPage(List<String> prefixes, String after, int limit) {
    return LeasePage.newBuilder()
        .setIndex(appliedIndex())
        .addAllLeases(scan(prefixes, after, limit, ClientCodec::toProto))
        .build();
  }

  private <T> List<T> scan(
      List<String> prefixes, String after, int limit, BiFunction<LeaseReading, byte[], T> form) {
    Map<SessionId, Optional<Session>> sessions = new HashMap<>();
    Function<SessionId, Optional<Session>> read = rows::session;
    List<T> found = new ArrayList<>();
    for (int i = 0; i < prefixes.size() && found.size() < limit; i++) {
      rows.leases(
          prefixes.get(i),
          after,
          (lease, row) -> {
            Optional<Session> session = sessions.computeIfAbsent(lease.holder().session(), read);
            found.add(form.apply(reading(lease, session), row));
            return found.size() < limit;
          });
    }
    return found;
  }

  /** Returns the claims of a session that follow a cursor, up to a positive limit. */
  public ClaimPage claims(SessionId session, Optional<Claim> after, int limit) {
    byte[] from =
        after.map(claim -> KeyLayout.successor(KeyLayout.claim(claim))).orElse(floors.of(session));
    return ClaimPage.of(rows.claims(session, from, Long.MAX_VALUE, limit), limit, rows::lease);
  }

  /** Returns the sessions whose ids start with the same bytes as the given id. */
  public List<SessionId> sessionIds(SessionId like, int prefixBytes) {
    return rows.sessionIds(like, prefixBytes);
  }

  /** Returns one lease; empty when it is free. */
  public Optional<LeaseReading> find(String name) {
    return rows.lease(name).map(lease -> reading(lease, rows.session(lease.holder().session())));
  }

  /** Returns one lease's checkpoint, or none. */
  public CheckpointPage findCheckpoint(String name) {
    return checkpointPage(rows.checkpoint(name).stream().toList());
  }

  /** Returns the checkpoints under ordered prefixes whose names follow {@code after}. */
  public CheckpointPage checkpoints(List<String> prefixes, String after, int limit) {
    List<StoredCheckpoint> found = new ArrayList<>();
    for (int i = 0; i < prefixes.size() && found.size() < limit; i++) {
      rows.checkpoints(prefixes.get(i), after, row -> found.add(row) && found.size() < limit);
    }
    return checkpointPage(found);
  }

  private CheckpointPage checkpointPage(List<StoredCheckpoint> found) {
    return new CheckpointPage(
        appliedIndex(),
        state.memory().isGateOpen(),
        found.stream().map(row -> row.readIn(state)).toList());
  }

  private LeaseReading reading(HeldLease lease, Optional<Session> session) {
    if (session.isEmpty()) {
      throw database.recorded(
          TableException.corrupt(
              "the table in %s is corrupt: lease \"%s\" belongs to missing session %s"
                  .formatted(database.folder(), lease.name(), lease.holder().session()),
              null));
    }
    long remainingNanos = lease.expiryNanos(session.get().renewedNanos()) - nowNanos;
    return new LeaseReading(lease, Math.max(0, remainingNanos));
  }

  public TableDigest digest() {
    MessageDigest sha256 = sha256();
    rows.all((key, value) -> {
      ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
      sha256.update(lengths.putInt(key.length).putInt(value.length).array());
      sha256.update(key);
      sha256.update(value);
    });
    return new TableDigest(
        appliedIndex(),
        state.leaseTimeNanos(),
        state.lastToken(),
        HexFormat.of().formatHex(sha256.digest()));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM supports SHA-256", e);
    }
  }

  @Override
  public List<Session> sessions() {
    return rows.sessions();
  }

  @Override
  public List<Claim> claimsUpTo(SessionId session, long ttlNanos, int limit) {
    return rows.claims(session, floors.of(session), ttlNanos, limit);
  }

  @Override
  public List<ExpiryView.Revoked> revoked() {
    return rows.revoked();
  }

  @Override
  public void close() {
    database.close(view);
  }
}
