package io.leasehold.store.tls;

import io.leasehold.Subscription;
import io.leasehold.store.logging.QueuedLogger;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns about connected clients whose certificates are about to expire: once a day per identity,
 * for at most 100 identities a day. The warnings end at the expiry, because a connection keeps its
 * certificate after the client has renewed it. Thread-safe.
 */
final class ExpiringClients {

  static final int IDENTITIES_MAX = 100;

  private static final QueuedLogger LOG = QueuedLogger.of(ExpiringClients.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  private final String node;

  /** One entry per open connection, so the port's connection limit applies. */
  private final Map<Object, Client> connected = new ConcurrentHashMap<>();

  private final Map<String, Instant> loggedAt = new HashMap<>();
  private volatile Instant checkedAt = Instant.EPOCH;

  private record Client(String identity, Validity validity) {}

  ExpiringClients(String node) {
    this.node = node;
  }

  /**
   * Checks a new connection's certificate now, and periodically until the returned subscription is
   * closed.
   */
  Subscription connected(String identity, Validity validity, Instant now) {
    Object connection = new Object();
    Client client = new Client(identity, validity);
    connected.put(connection, client);
    check(client, now);
    return () -> connected.remove(connection);
  }

  /** Checks all connections, at most once a minute. */
  void tick(Instant now) {
    if (Duration.between(checkedAt, now).abs().compareTo(CHECK_INTERVAL) >= 0) {
      checkedAt = now;
      connected.values().forEach(client -> check(client, now));
    }
  }

  private void check(Client client, Instant now) {
    client
        .validity()
        .upcoming(now)
        .filter(_ -> isDue(client.identity(), now))
        .ifPresent(warning ->
            LOG.warn(
                "node {}: client {} is connected, and {}, unless that was done after it connected",
                node,
                client.identity(),
                warning));
  }

  private synchronized boolean isDue(String identity, Instant now) {
    loggedAt.values().removeIf(at -> !now.isBefore(at.plus(DailyWarning.INTERVAL)));
    return loggedAt.size() < IDENTITIES_MAX && loggedAt.putIfAbsent(identity, now) == null;
  }
}
