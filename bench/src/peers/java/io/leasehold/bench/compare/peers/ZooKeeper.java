package io.leasehold.bench.compare.peers;

import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.Endpoint;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.bench.compare.RecipeLock;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.features.Feature;
import io.leasehold.bench.features.Peer;
import io.leasehold.bench.features.Via;
import io.leasehold.bench.peers.PeerProcesses;
import io.leasehold.bench.peers.ZooKeeperClient;
import io.leasehold.bench.peers.ZooKeeperContender;
import io.leasehold.bench.peers.ZooKeeperServers;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;

/** Three ZooKeeper servers, and Curator clients that each connect to one of them. */
public final class ZooKeeper implements Peer {

  private static final Duration SESSION = Duration.ofSeconds(10);
  private static final String NETTY =
      "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory";

  @Override
  public String name() {
    return "zookeeper";
  }

  @Override
  public boolean offers(Feature feature, Via via) {
    return switch (feature) {
      case LOCKS, QUEUE, SEMAPHORE, READ_WRITE, WATCHES, BESIDE_WATCHES, LISTING ->
          via == Via.REMOTE;
      case CHECKPOINT_READS, LOOKUPS, SINGLE_READS, SINGLE_LOOKUPS -> via == Via.REMOTE;
      case START -> via == Via.COMMAND;
      default -> false;
    };
  }

  @Override
  public Endpoint open(Site site) {
    // One busy client is twice as fast on the Netty transport as on the default.
    System.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
    ZooKeeperServers servers =
        ZooKeeperServers.start(site.folder(), _ -> List.of(NETTY, "maxClientCnxns=0"));
    return new Clients(List.of(servers.connectString().split(",")), servers.processes());
  }

  private record Session(CuratorFramework client) implements MemberClient {

    @Override
    public Contender contender(String lease) {
      return new ZooKeeperContender(client, lease, "client");
    }

    /** The server runs a session's requests in order, so the read need not await the sync. */
    @Override
    public boolean isHeld(String lease) throws Exception {
      var zooKeeper = client.getZookeeperClient().getZooKeeper();
      zooKeeper.sync("/leases/" + lease, (_, _, _) -> {}, null);
      return zooKeeper.getData("/leases/" + lease, false, null) != null;
    }

    /** Reads only the names. */
    @Override
    public int list(String prefix) throws Exception {
      List<String> names = client.getChildren().forPath("/leases");
      return (int) names.stream().filter(name -> name.startsWith(prefix)).count();
    }

    @Override
    public int contenders(String name) throws Exception {
      String semaphore = "/" + name + "-semaphore";
      int count = 0;
      for (String path :
          List.of("/queues/" + name, "/" + name, semaphore + "/locks", semaphore + "/leases")) {
        var stat = client.checkExists().forPath(path);
        count += stat == null ? 0 : stat.getNumChildren();
      }
      return count;
    }

    @Override
    public void watch(String lease, Runnable onGrant) throws Exception {
      client
          .getZookeeperClient()
          .getZooKeeper()
          .addWatch(
              "/leases/" + lease,
              event -> {
                if (event.getType() == EventType.NodeCreated) {
                  onGrant.run();
                }
              },
              AddWatchMode.PERSISTENT);
    }

    @Override
    public RecipeLock recipeLock(String name) {
      // Each call has its own Curator recipe instance. Waiters that share an instance wake each
      // other, and set their watches one at a time under its monitor.
      return (access, maxWait) -> {
        if (access == RecipeLock.Access.PERMIT) {
          Lease permit =
              new InterProcessSemaphoreV2(client, "/" + name + "-semaphore", RecipeLock.PERMITS)
                  .acquire(maxWait.toNanos(), TimeUnit.NANOSECONDS);
          if (permit != null) {
            return permit;
          }
        } else {
          var lock = new InterProcessReadWriteLock(client, "/" + name);
          InterProcessMutex side =
              access == RecipeLock.Access.READ ? lock.readLock() : lock.writeLock();
          if (side.acquire(maxWait.toNanos(), TimeUnit.NANOSECONDS)) {
            return side::release;
          }
        }
        throw new TimeoutException();
      };
    }

    @Override
    public void close() {
      client.close();
    }
  }

  private static final class Clients implements Endpoint {
    private final List<String> servers;
    private final PeerProcesses processes;
    private final Map<Integer, CuratorFramework> clients = new HashMap<>();

    Clients(List<String> servers, PeerProcesses processes) {
      this.processes = processes;
      this.servers = servers;
      IntStream.range(0, Site.NODES).forEach(this::client);
    }

    @Override
    public Contender contender(int connection, String lease, String owner) {
      return new ZooKeeperContender(client(connection), lease, owner);
    }

    @Override
    public Runnable kill(int node) {
      return processes.kill(node);
    }

    @Override
    public MemberClient connect(int node) {
      CuratorFramework client =
          CuratorFrameworkFactory.builder()
              .connectString(servers.get(node))
              .sessionTimeoutMs((int) SESSION.toMillis())
              .connectionTimeoutMs((int) SESSION.toMillis())
              .retryPolicy(new RetryOneTime(100))
              .ensembleTracker(false) // it would add the other servers
              .build();
      client.start();
      return new Session(client);
    }

    @Override
    public List<Integer> clientPorts() {
      return servers.stream().map(server -> URI.create("//" + server).getPort()).toList();
    }

    @Override
    public Optional<Integer> leader() {
      return IntStream.range(0, Site.NODES).filter(this::isLeader).boxed().findFirst();
    }

    private boolean isLeader(int node) {
      int port = clientPorts().get(node);
      try {
        return FourLetterWordMain.send4LetterWord(Site.HOST, port, "srvr").contains("Mode: leader");
      } catch (IOException | X509Exception unavailable) {
        return false;
      }
    }

    private CuratorFramework client(int connection) {
      return clients.computeIfAbsent(
          connection, key -> ZooKeeperClient.connect(servers.get(key % Site.NODES), SESSION));
    }
  }
}
