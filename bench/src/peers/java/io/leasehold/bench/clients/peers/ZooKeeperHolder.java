package io.leasehold.bench.clients.peers;

import io.leasehold.bench.clients.FleetStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * A session with ephemeral nodes. ZooKeeper's API does not expose its pings, so a write to one node
 * stands in for each of Leasehold's renewals. Only an expired session counts as a loss.
 * Thread-safe.
 */
final class ZooKeeperHolder implements FleetStore.Client {

  private static final long INTERVAL_NANOS = FleetStore.TTL.toNanos() / 3;
  private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

  private final String name;
  private final String servers;
  private final ZKClientConfig config;
  private final AtomicInteger sessions = new AtomicInteger();
  private volatile OptionalLong renewed = OptionalLong.empty();

  ZooKeeperHolder(String name, String servers, ZKClientConfig config) {
    this.name = name;
    this.servers = servers;
    this.config = config;
  }

  @Override
  public void hold(Runnable onLoss) {
    try {
      ZooKeeper session =
          new ZooKeeper(
              servers,
              (int) FleetStore.TTL.toMillis(),
              event -> {
                if (event.getState() == KeeperState.Expired) {
                  if (renewed.isPresent()) {
                    onLoss.run();
                  }
                  renewed = OptionalLong.empty();
                  hold(onLoss);
                }
              },
              config);
      // The nodes of an expired session may still exist, so each session has its own names.
      write(session, "/" + name + "-" + sessions.incrementAndGet() + "-", false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(ZooKeeper session, String prefix, boolean created) {
    List<Op> operations =
        created
            ? List.of(Op.setData(prefix + 0, new byte[0], -1))
            : IntStream.range(0, FleetStore.LEASES_EACH)
                .mapToObj(i ->
                    Op.create(
                        prefix + i, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL))
                .toList();
    long sent = System.nanoTime();
    session.multi(
        operations,
        (code, _, _, _) -> {
          // NODEEXISTS: an earlier attempt succeeded, but its response was lost.
          boolean done = code == Code.OK.intValue() || code == Code.NODEEXISTS.intValue();
          if (done) {
            renewed = OptionalLong.of(sent);
          }
          if (session.getState().isAlive()) {
            long delay = done ? sent + INTERVAL_NANOS - System.nanoTime() : RETRY_NANOS;
            CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> write(session, prefix, created || done));
          }
        },
        null);
  }

  @Override
  public OptionalLong renewedNanos() {
    return renewed;
  }
}
