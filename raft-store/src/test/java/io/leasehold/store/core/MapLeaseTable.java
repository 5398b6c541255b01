package io.leasehold.store.core;

import io.leasehold.store.protocol.LeaseReading;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An in-memory table for tests. Shared tests check that it behaves like the RocksDB table. Not
 * thread-safe.
 */
public final class MapLeaseTable implements LeaseView, ExpiryView {

  /** The order of names on disk. */
  static final Comparator<String> BY_UTF_8_BYTES =
      (one, other) ->
          Arrays.compareUnsigned(
              one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));

  private StoreState state = StoreState.INITIAL;
  private long appliedTerm;
  private long appliedIndex;
  private final Map<String, HeldLease> leases = new TreeMap<>(BY_UTF_8_BYTES);
  private final TreeMap<SessionId, Session> sessions = new TreeMap<>();
  private final Map<SessionId, List<Event>> news = new TreeMap<>();
  private final Map<SessionId, BatchReply> lastReplies = new TreeMap<>();
  private final TreeSet<Claim> claims = new TreeSet<>();
  private final Map<Claim, Long> revoked = new TreeMap<>();
  private final Map<String, StoredCheckpoint> checkpoints = new TreeMap<>(BY_UTF_8_BYTES);

  /** The complete contents of a table, for equality checks. */
  public record Contents(
      StoreState state,
      long appliedTerm,
      long appliedIndex,
      Map<String, HeldLease> leases,
      Map<SessionId, Session> sessions,
      Map<SessionId, List<Event>> news,
      Map<SessionId, BatchReply> lastReplies,
      Collection<Claim> claims,
      Map<Claim, Long> revoked,
      Map<String, StoredCheckpoint> checkpoints) {}

  /** Returns a copy of the contents. */
  public Contents contents() {
    return new Contents(
        state,
        appliedTerm,
        appliedIndex,
        Map.copyOf(leases),
        Map.copyOf(sessions),
        Map.copyOf(news),
        Map.copyOf(lastReplies),
        List.copyOf(claims),
        Map.copyOf(revoked),
        Map.copyOf(checkpoints));
  }

  /** Returns the contents without copying the collections. */
  Contents view() {
    return new Contents(
        state,
        appliedTerm,
        appliedIndex,
        leases,
        sessions,
        news,
        lastReplies,
        claims,
        revoked,
        checkpoints);
  }

  /** Returns another table with the same contents. */
  public MapLeaseTable copy() {
    MapLeaseTable copy = new MapLeaseTable();
    copy.state = state;
    copy.appliedTerm = appliedTerm;
    copy.appliedIndex = appliedIndex;
    copy.leases.putAll(leases);
    copy.sessions.putAll(sessions);
    copy.news.putAll(news);
    copy.lastReplies.putAll(lastReplies);
    copy.claims.addAll(claims);
    copy.revoked.putAll(revoked);
    copy.checkpoints.putAll(checkpoints);
    return copy;
  }

  public long appliedTerm() {
    return appliedTerm;
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public StoreState state() {
    return state;
  }

  @Override
  public Optional<HeldLease> lease(String name) {
    return Optional.ofNullable(leases.get(name));
  }

  @Override
  public Optional<Session> session(SessionId id) {
    return Optional.ofNullable(sessions.get(id));
  }

  @Override
  public List<Event> news(SessionId id) {
    return news.getOrDefault(id, List.of());
  }

  @Override
  public Optional<BatchReply> lastReply(SessionId id) {
    return Optional.ofNullable(lastReplies.get(id));
  }

  @Override
  public List<Claim> claims(SessionId id) {
    return claimsUpTo(id, Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  @Override
  public List<Session> sessions() {
    return List.copyOf(sessions.values());
  }

  @Override
  public List<Claim> claimsUpTo(SessionId session, long ttlNanos, int limit) {
    return claims.tailSet(new Claim(session, Long.MIN_VALUE, "", 0)).stream()
        .takeWhile(claim -> claim.session().equals(session) && claim.ttlNanos() <= ttlNanos)
        .limit(limit)
        .toList();
  }

  @Override
  public List<Revoked> revoked() {
    return revoked.entrySet().stream()
        .map(entry -> new Revoked(entry.getKey(), entry.getValue()))
        .toList();
  }

  /** Returns the ids of the sessions in an inclusive range. */
  public List<SessionId> sessionIds(SessionId first, SessionId last) {
    return List.copyOf(sessions.subMap(first, true, last, true).keySet());
  }

  /** Returns every lease that is held, in the order of their names. */
  public List<LeaseReading> leases() {
    return leases.values().stream().map(this::reading).toList();
  }

  /** Returns one lease; empty when it is free. */
  public Optional<LeaseReading> find(String name) {
    return lease(name).map(this::reading);
  }

  @Override
  public Optional<StoredCheckpoint> checkpoint(String name) {
    return Optional.ofNullable(checkpoints.get(name));
  }

  /** Returns one lease's checkpoint, or none. */
  public CheckpointPage findCheckpoint(String name) {
    return page(checkpoint(name).stream());
  }

  /** Returns the checkpoints under some prefixes whose names follow {@code after}. */
  public CheckpointPage checkpoints(List<String> prefixes, String after, int limit) {
    return page(
        checkpoints.values().stream()
            .filter(row -> prefixes.stream().anyMatch(row.name()::startsWith))
            .filter(row -> BY_UTF_8_BYTES.compare(row.name(), after) > 0)
            .limit(limit));
  }

  private CheckpointPage page(Stream<StoredCheckpoint> rows) {
    return new CheckpointPage(
        appliedIndex, state.memory().isGateOpen(), rows.map(row -> row.readIn(state)).toList());
  }

  private LeaseReading reading(HeldLease lease) {
    Session session = session(lease.holder().session()).orElseThrow();
    long remainingNanos = lease.expiryNanos(session.renewedNanos()) - state.leaseTimeNanos();
    return new LeaseReading(lease, Math.max(0, remainingNanos));
  }

  /**
   * Writes the changes of one log entry.
   *
   * @param changes the changes, in order
   * @param term the entry's term
   * @param index the entry's index, which must exceed all earlier ones
   */
  public void write(List<Change> changes, long term, long index) {
    if (index <= appliedIndex) {
      throw new IllegalStateException("entry %d comes after %d".formatted(index, appliedIndex));
    }
    changes.forEach(this::make);
    appliedTerm = term;
    appliedIndex = index;
  }

  private void make(Change change) {
    switch (change) {
      case Change.PutState put -> state = put.state();
      case Change.PutLease put -> leases.put(put.lease().name(), put.lease());
      case Change.RemoveLease remove -> leases.remove(remove.name());
      case Change.PutClaim put -> claims.add(put.claim());
      case Change.RemoveClaim remove -> claims.remove(remove.claim());
      case Change.PutRevoked put -> revoked.put(put.claim(), put.expiryNanos());
      case Change.RemoveRevoked remove -> revoked.remove(remove.claim());
      case Change.PutNews put -> {
        if (put.news().isEmpty()) {
          news.remove(put.id());
        } else {
          news.put(put.id(), put.news());
        }
      }
      case Change.PutSession put -> sessions.put(put.session().id(), put.session());
      case Change.RemoveSession remove -> {
        sessions.remove(remove.id());
        news.remove(remove.id());
        lastReplies.remove(remove.id());
      }
      case Change.PutCheckpoint put -> checkpoints.put(put.checkpoint().name(), put.checkpoint());
      case Change.RemoveCheckpoint remove -> checkpoints.remove(remove.name());
      case Change.PutLastReply put -> lastReplies.put(put.id(), put.reply());
    }
  }
}
