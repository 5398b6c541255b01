package io.leasehold.store.member.connections;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.ConnectCause;
import io.leasehold.time.Ticker;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts rejections, and logs at most one per kind, address and minute. Thread-safe. */
public final class RefusalLog {

  private static final QueuedLogger LOG = QueuedLogger.of(RefusalLog.class);
  private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

  /** The limit on sources tracked for rate limiting. Further sources are counted but not logged. */
  private static final int REMEMBERED_MAX = 1_000;

  private final String node;
  private final Ticker ticker;
  private final Function<PeerRefusal, String> meaning;
  private final Map<PeerRefusal, LongAdder> counts = new ConcurrentHashMap<>();
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Map<Source, Long> loggedAt = new HashMap<>();

  private record Source(PeerRefusal kind, String from) {}

  public RefusalLog(String node, Ticker ticker) {
    this(node, ticker, PeerRefusal::meaning);
  }

  /** Returns a log for the client port. */
  public static RefusalLog forClients(String node, Ticker ticker) {
    return new RefusalLog(
        node,
        ticker,
        kind ->
            switch (kind) {
              case PLAIN_TEXT -> "the client uses plaintext; configure TLS on it";
              case UNREADABLE -> "the peer does not use the client protocol; check its address";
              case NOT_OFFERED -> "the client port does not permit the request";
              default -> "on the client port, " + kind.meaning();
            });
  }

  private RefusalLog(String node, Ticker ticker, Function<PeerRefusal, String> meaning) {
    this.meaning = meaning;
    this.node = node;
    this.ticker = ticker;
  }

  /** Returns the number of rejections since the node started. */
  public long count(PeerRefusal kind) {
    LongAdder count = counts.get(kind);
    return count == null ? 0 : count.sum();
  }

  /** See {@link #refused(PeerRefusal, String, String)}. */
  public void refused(PeerRefusal kind, @Nullable SocketAddress from, String detail) {
    refused(kind, host(from), detail);
  }

  /**
   * Records a rejection.
   *
   * @param from the address without its ephemeral port
   * @param detail may contain untrusted input
   */
  public void refused(PeerRefusal kind, String from, String detail) {
    record(kind, from, () -> "%s (%s)".formatted(meaning.apply(kind), Quoted.line(detail)));
  }

  /** Records that this node rejected the certificate of a member that it called. */
  public void serverRejected(String host, String reason) {
    refused(PeerRefusal.CERTIFICATE, host, "outgoing connection: " + reason);
  }

  /** Counts as {@link PeerRefusal#UNREADABLE}, but the peer may well use the right protocol. */
  void handshakeTimedOut(@Nullable SocketAddress from) {
    record(PeerRefusal.UNREADABLE, host(from), () -> ConnectCause.SLOW_HANDSHAKE);
  }

  /** Counts as {@link PeerRefusal#UNREADABLE}, like a timeout. */
  void handshakeExceededLimit(@Nullable SocketAddress from, String detail) {
    record(
        PeerRefusal.UNREADABLE,
        host(from),
        () ->
            "the peer's TLS handshake exceeds a limit of the JDK (%s): remove unneeded certificates from the peer's certificate file and trusted file"
                .formatted(Quoted.line(detail)));
  }

  /**
   * Counts as {@link PeerRefusal#TOO_MANY}. Logged once for all addresses, since no peer is at
   * fault.
   */
  void busy() {
    counts.computeIfAbsent(PeerRefusal.TOO_MANY, _ -> new LongAdder()).increment();
    if (isToBeLogged(PeerRefusal.TOO_MANY, "any address")) {
      LOG.warn(
          "node {} rejected a connection because too many TLS handshakes are waiting on its client port; if this persists, start fewer clients at once or give the members more CPU; repeats are counted but not logged for a minute",
          node);
    }
  }

  private static String host(@Nullable SocketAddress from) {
    return from instanceof InetSocketAddress internet && internet.getAddress() != null
        ? internet.getAddress().getHostAddress()
        : "an unknown address";
  }

  private void record(PeerRefusal kind, String from, Supplier<String> reason) {
    counts.computeIfAbsent(kind, _ -> new LongAdder()).increment();
    if (isToBeLogged(kind, from)) {
      LOG.warn(
          "node {} rejected {}: {}; repeats from this address are counted but not logged for a minute",
          node,
          from,
          reason.get());
    }
  }

  private boolean isToBeLogged(PeerRefusal kind, String from) {
    long now = ticker.nanos();
    synchronized (lock) {
      Source source = new Source(kind, from);
      Long before = loggedAt.get(source);
      if (before != null && now - before < QUIET_NANOS) {
        return false;
      }
      if (loggedAt.size() >= REMEMBERED_MAX) {
        loggedAt.values().removeIf(at -> now - at >= QUIET_NANOS);
      }
      if (loggedAt.size() >= REMEMBERED_MAX) {
        return false;
      }
      loggedAt.put(source, now);
      return true;
    }
  }
}
