package io.leasehold.store.member.connections;

import io.leasehold.store.protocol.ConnectCause;
import io.leasehold.time.Ticker;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which TLS handshakes wait for a thread, and which are rejected. Only a complete
 * ClientHello takes a place, so silent and slow peers cannot block others. Not thread-safe.
 *
 * <p>Peers that do not back off have higher limits: an administrative call would fail.
 *
 * <p>The limits are per handshake thread. The queue's length includes both kinds of peer, so a
 * burst of such peers can crowd out clients of the same host or load balancer.
 *
 * <p>A full queue first rejects the handshakes of the host that has the most queued.
 *
 * @param <C> a connection
 */
public final class HandshakeQueue<C> {

  /** The limit for peers that back off when rejected: about a second of queued computation. */
  static final Limit WITH_BACKOFF = new Limit(128, Duration.ofSeconds(4));

  /** The limit for other peers. Rejects only handshakes that are likely to time out. */
  static final Limit WITHOUT_BACKOFF =
      new Limit(1_024, ConnectCause.HANDSHAKE_TIME_MAX.minusSeconds(1));

  private final int threads;
  private final Ticker ticker;

  /** The queued connections, oldest first. */
  private final Map<C, Waiting> waiting = new LinkedHashMap<>();

  /** The number of queued connections per host, in the round-robin order of the hosts. */
  private final Map<Object, Integer> countByHost = new LinkedHashMap<>();

  record Limit(int placesPerThread, Duration waitMax) {}

  private record Waiting(Object host, Limit limit, long sinceNanos) {}

  public HandshakeQueue(int threads, Ticker ticker) {
    this.threads = threads;
    this.ticker = ticker;
  }

  /**
   * Adds a connection, and returns the one to reject if the queue is full, which may be the same.
   */
  public Optional<C> offer(C connection, @Nullable SocketAddress from, boolean backsOff) {
    Waiting added =
        new Waiting(Quota.host(from), backsOff ? WITH_BACKOFF : WITHOUT_BACKOFF, ticker.nanos());
    waiting.put(connection, added);
    int ofHost = countByHost.merge(added.host(), 1, Integer::sum);
    if (!exceeds(added.limit())) {
      return Optional.empty();
    }
    var busiest = Collections.max(countByHost.entrySet(), Map.Entry.comparingByValue());
    // A flood from one host must not lock out the others.
    Optional<C> rejected =
        busiest.getValue() > ofHost ? newestOverLimit(busiest.getKey()) : Optional.of(connection);
    rejected.ifPresent(this::remove);
    return rejected;
  }

  private boolean exceeds(Limit limit) {
    return waiting.size() > threads * limit.placesPerThread();
  }

  private Optional<C> newestOverLimit(Object host) {
    return select(each -> each.host().equals(host) && exceeds(each.limit()))
        .reduce((_, newer) -> newer);
  }

  /** Removes and returns the connections that have waited too long. */
  public List<C> expired() {
    long now = ticker.nanos();
    List<C> expired =
        select(each -> now - each.sinceNanos() >= each.limit().waitMax().toNanos()).toList();
    expired.forEach(this::remove);
    return expired;
  }

  /** Removes and returns the next connection. Hosts take turns, each with its oldest connection. */
  public Optional<C> poll() {
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    Object host = countByHost.keySet().iterator().next();
    countByHost.put(host, countByHost.remove(host)); // moves it to the end
    Optional<C> next = select(each -> each.host().equals(host)).findFirst();
    next.ifPresent(this::remove);
    return next;
  }

  /** Frees a connection's place, if it has one. */
  public void remove(C connection) {
    Waiting removed = waiting.remove(connection);
    if (removed != null) {
      countByHost.computeIfPresent(removed.host(), (_, count) -> count == 1 ? null : count - 1);
    }
  }

  int hosts() {
    return countByHost.size();
  }

  public int size() {
    return waiting.size();
  }

  private Stream<C> select(Predicate<Waiting> which) {
    return waiting.entrySet().stream()
        .filter(each -> which.test(each.getValue()))
        .map(Map.Entry::getKey);
  }
}
