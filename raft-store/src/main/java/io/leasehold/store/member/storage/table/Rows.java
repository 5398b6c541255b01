package io.leasehold.store.member.storage.table;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.core.StoredCheckpoint;
import io.leasehold.store.protocol.codec.MalformedReplyException;
import io.leasehold.store.protocol.codec.MalformedRowException;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.codec.RowCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Typed access to the rows of one view. Has the same thread safety as the view. */
final class Rows {

  private static final RowCodec ROWS = new RowCodec();
  private static final ReplyCodec REPLIES = new ReplyCodec();

  private final Database database;
  private final Database.View view;

  Rows(Database database, Database.View view) {
    this.database = database;
    this.view = view;
  }

  Optional<Integer> format() {
    return row(KeyLayout.FORMAT, Rows::format);
  }

  private static int format(byte[] value) {
    if (value.length != Integer.BYTES) {
      throw new IllegalArgumentException("it has " + value.length + " bytes");
    }
    return ByteBuffer.wrap(value).getInt();
  }

  Optional<RowCodec.Applied> applied() {
    return row(KeyLayout.APPLIED, ROWS::applied);
  }

  StoreState state() {
    return row(KeyLayout.STATE, ROWS::state).orElse(StoreState.INITIAL);
  }

  Optional<HeldLease> lease(String name) {
    return row(KeyLayout.lease(name), value -> ROWS.lease(name, value));
  }

  Optional<StoredCheckpoint> checkpoint(String name) {
    return row(KeyLayout.checkpoint(name), value -> ROWS.checkpoint(name, value));
  }

  Optional<Session> session(SessionId id) {
    return row(KeyLayout.session(id), value -> ROWS.session(id, value));
  }

  Optional<List<Event>> news(SessionId id) {
    return row(KeyLayout.news(id), ROWS::news);
  }

  Optional<BatchReply> lastReply(SessionId id) {
    return row(KeyLayout.lastReply(id), value -> REPLIES.decode(ByteBuffer.wrap(value)));
  }

  /** Returns a session's claims with at most this TTL, in key order, starting at a key. */
  List<Claim> claims(SessionId id, byte[] from, long ttlNanos, int limit) {
    List<Claim> claims = new ArrayList<>();
    if (limit > 0) {
      database.scan(
          view,
          KeyLayout.claims(id),
          from,
          (key, _) -> {
            Claim claim = KeyLayout.claim(key);
            boolean within = claim.ttlNanos() <= ttlNanos;
            if (within) {
              claims.add(claim);
            }
            return within && claims.size() < limit;
          });
    }
    return claims;
  }

  void leases(Predicate<HeldLease> visitor) {
    leases("", "", (lease, _) -> visitor.test(lease));
  }

  /**
   * Visits the leases with a prefix after a name in UTF-8 byte order, each with its stored row,
   * until the visitor returns false.
   */
  void leases(String prefix, String after, BiPredicate<HeldLease, byte[]> visitor) {
    byName(KeyLayout.lease(prefix), KeyLayout.lease(after), ROWS::lease, visitor);
  }

  /** Like {@link #leases(String, String, BiPredicate)}, for checkpoints. */
  void checkpoints(String prefix, String after, Predicate<StoredCheckpoint> visitor) {
    byName(
        KeyLayout.checkpoint(prefix),
        KeyLayout.checkpoint(after),
        ROWS::checkpoint,
        (checkpoint, _) -> visitor.test(checkpoint));
  }

  private <T> void byName(
      byte[] first,
      byte[] after,
      BiFunction<String, byte[], T> decoding,
      BiPredicate<T, byte[]> visitor) {
    byte[] next = KeyLayout.successor(after);
    database.scan(
        view,
        first,
        Arrays.compareUnsigned(first, next) > 0 ? first : next,
        (key, value) ->
            visitor.test(
                decoded(key, value, v -> decoding.apply(KeyLayout.leaseName(key), v)), value));
  }

  void leaseNames(Consumer<String> visitor) {
    database.scan(
        view,
        KeyLayout.LEASES,
        (key, _) -> {
          visitor.accept(KeyLayout.leaseName(key));
          return true;
        });
  }

  List<Session> sessions() {
    List<Session> sessions = new ArrayList<>();
    database.scan(
        view,
        KeyLayout.SESSIONS,
        (key, value) ->
            sessions.add(decoded(key, value, v -> ROWS.session(KeyLayout.sessionId(key), v))));
    return sessions;
  }

  List<SessionId> sessionIds(SessionId like, int prefixBytes) {
    List<SessionId> ids = new ArrayList<>();
    byte[] prefix = Arrays.copyOf(KeyLayout.session(like), KeyLayout.SESSIONS.length + prefixBytes);
    database.scan(view, prefix, (key, _) -> ids.add(KeyLayout.sessionId(key)));
    return ids;
  }

  List<ExpiryView.Revoked> revoked() {
    List<ExpiryView.Revoked> revoked = new ArrayList<>();
    database.scan(
        view,
        KeyLayout.REVOKED,
        (key, value) ->
            revoked.add(
                new ExpiryView.Revoked(KeyLayout.claim(key), decoded(key, value, ROWS::revoked))));
    return revoked;
  }

  /** Visits all raw rows in key order. */
  void all(BiConsumer<byte[], byte[]> visitor) {
    for (byte[] first : KeyLayout.ALL) {
      database.scan(
          view,
          first,
          (key, value) -> {
            visitor.accept(key, value);
            return true;
          });
    }
  }

  private <T> Optional<T> row(byte[] key, Function<byte[], T> decoding) {
    byte[] value = database.get(view, key);
    return value == null ? Optional.empty() : Optional.of(decoded(key, value, decoding));
  }

  private <T> T decoded(byte[] key, byte[] value, Function<byte[], T> decoding) {
    try {
      return decoding.apply(value);
    } catch (MalformedRowException | MalformedReplyException | IllegalArgumentException e) {
      throw database.recorded(
          TableException.corrupt(
              "the table in %s is corrupt: %s: %s"
                  .formatted(database.folder(), KeyLayout.describe(key), e.getMessage()),
              e));
    }
  }
}
