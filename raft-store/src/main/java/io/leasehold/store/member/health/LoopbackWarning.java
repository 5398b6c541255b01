package io.leasehold.store.member.health;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Warns once if a member listens on loopback while a listed member is on another machine, as when
 * the hosts file maps the machine's name to 127.0.1.1. Health is unaffected, because a local proxy
 * may forward the connections. For one calling thread.
 */
public final class LoopbackWarning {

  private static final QueuedLogger LOG = QueuedLogger.of(LoopbackWarning.class);

  /** A name may resolve only once its host is up. */
  private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

  /** Resolves a host, which may block. */
  interface Resolver {
    InetAddress[] addresses(String host) throws IOException;
  }

  private final StoreConfig config;
  private final Resolver resolver;
  private final Executor background;
  private final Ticker ticker;
  private long dueNanos;
  private volatile boolean needsCheck;

  LoopbackWarning(StoreConfig config, Resolver resolver, Executor background, Ticker ticker) {
    this.config = config;
    this.resolver = resolver;
    this.background = background;
    this.ticker = ticker;
    this.dueNanos = ticker.nanos();
    // Otherwise the start has already required every member to be on loopback.
    this.needsCheck = config.tls().isPresent() || config.insecureNetwork();
  }

  /** Uses the JVM's resolver. Omits the warning if no thread can be started. */
  public static LoopbackWarning of(StoreConfig config, Ticker ticker) {
    String name = "leasehold-" + config.nodeId() + "-loopback";
    Executor ownThread =
        task -> {
          var _ = Threads.tryStart(Threads.daemon(name, task));
        };
    return new LoopbackWarning(config, InetAddress::getAllByName, ownThread, ticker);
  }

  /** Starts a check if one is due and none is running. Never blocks. */
  public void tick() {
    if (needsCheck && ticker.nanos() - dueNanos >= 0) {
      needsCheck = false;
      dueNanos = ticker.nanos() + RETRY_NANOS;
      background.execute(() -> needsCheck = !check());
    }
  }

  /** Returns false if a failed lookup left the result open. */
  private boolean check() {
    try {
      InetAddress bound = resolver.addresses(config.bindHost())[0];
      return !bound.isLoopbackAddress() || checkPeers(bound);
    } catch (IOException _) {
      return false;
    }
  }

  private boolean checkPeers(InetAddress bound) {
    boolean allResolved = true;
    for (Member peer : config.members()) {
      try {
        if (!peer.id().equals(config.nodeId()) && !isThisMachine(peer.host())) {
          LOG.warn(
              "node {} listens only on the loopback address {} ({}), so member {} at {} cannot connect to it directly: set bind-host to an address that the other members can reach, or to 0.0.0.0",
              config.nodeId(),
              bound.getHostAddress(),
              config.bindHost(),
              peer.id(),
              peer.address());
          return true;
        }
      } catch (IOException _) {
        allResolved = false;
      }
    }
    return allResolved;
  }

  private boolean isThisMachine(String host) throws IOException {
    for (InetAddress address : resolver.addresses(host)) {
      if (address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null) {
        return true;
      }
    }
    return false;
  }
}
