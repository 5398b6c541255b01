package io.leasehold.bench.compare.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.watch.WatchEvent.EventType;
import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.Endpoint;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.features.Feature;
import io.leasehold.bench.features.Peer;
import io.leasehold.bench.features.Via;
import io.leasehold.bench.peers.EtcdContender;
import io.leasehold.bench.peers.EtcdLease;
import io.leasehold.bench.peers.EtcdServers;
import io.leasehold.bench.peers.PeerProcesses;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Three etcd servers, and jetcd clients that each connect to one of them. */
public final class Etcd implements Peer {

  private static final long TTL_SECONDS = 10;

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public boolean offers(Feature feature, Via via) {
    return switch (feature) {
      case LOCKS, CHECKPOINT_READS, LOOKUPS, SINGLE_READS, SINGLE_LOOKUPS ->
          via == Via.REMOTE || via == Via.HTTP;
      case WATCHES, BESIDE_WATCHES -> via == Via.REMOTE;
      case QUEUE, LISTING -> via == Via.REMOTE || via == Via.COMMAND;
      case BACKUP, STATUS, RUN, START -> via == Via.COMMAND;
      default -> false;
    };
  }

  @Override
  public Contender httpContender(int port, String lease) {
    return new EtcdGatewayLock(port, lease);
  }

  @Override
  public boolean isHeldOverHttp(int port, String lease) {
    return await(new EtcdGatewayLock(port, lease).isHeld().toCompletableFuture());
  }

  @Override
  public String command(Feature feature, String address, String name) {
    return "etcdctl --endpoints=%s ".formatted(address)
        + switch (feature) {
          case QUEUE, RUN -> "lock " + name + " true";
          case LISTING -> "get --prefix " + Feature.STOCK;
          case BACKUP -> "snapshot save " + name;
          case STATUS -> "endpoint status --cluster";
          default -> throw new IllegalArgumentException("etcdctl has no command for " + feature);
        };
  }

  @Override
  public Endpoint open(Site site) {
    EtcdServers servers = EtcdServers.start(site.folder());
    return new Clients(servers.endpoints(), servers.processes());
  }

  private static <T> T await(CompletableFuture<T> response) {
    return response.orTimeout(30, TimeUnit.SECONDS).join();
  }

  private static EtcdLease grant(Client client) {
    return await(EtcdLease.grant(client, TTL_SECONDS));
  }

  private record Session(Client client, EtcdLease lease) implements MemberClient {

    @Override
    public Contender contender(String name) {
      return new EtcdContender(client, name, "client", lease, () -> grant(client));
    }

    @Override
    public boolean isHeld(String lease) throws Exception {
      return client.getKVClient().get(key(lease)).get(30, TimeUnit.SECONDS).getCount() == 1;
    }

    @Override
    public int list(String prefix) {
      GetOption all = GetOption.builder().isPrefix(true).build();
      return await(client.getKVClient().get(key(prefix), all)).getKvs().size();
    }

    @Override
    public int contenders(String name) {
      return list(name + "/");
    }

    @Override
    public void watch(String name, Runnable onGrant) {
      var _ =
          client
              .getWatchClient()
              .watch(
                  key(name),
                  response ->
                      response.getEvents().stream()
                          .filter(event -> event.getEventType() == EventType.PUT)
                          .forEach(_ -> onGrant.run()));
    }

    private static ByteSequence key(String name) {
      return ByteSequence.from(name, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
      lease.close();
      client.close();
    }
  }

  private static final class Clients implements Endpoint {
    private final List<URI> servers;
    private final PeerProcesses processes;
    private final Map<Integer, Session> sessions = new HashMap<>();
    private Optional<Integer> leader = Optional.empty();
    private long term;

    Clients(List<URI> servers, PeerProcesses processes) {
      this.processes = processes;
      this.servers = servers;
      IntStream.range(0, Site.NODES).forEach(this::session);
    }

    @Override
    public Contender contender(int connection, String lease, String owner) {
      Session session = session(connection);
      return new EtcdContender(
          session.client, lease, owner, session.lease, () -> grant(session.client));
    }

    @Override
    public List<Integer> clientPorts() {
      return servers.stream().map(URI::getPort).toList();
    }

    @Override
    public Runnable kill(int node) {
      return processes.kill(node);
    }

    @Override
    public Optional<Integer> leader() {
      // A status request opens a new connection, so it is sent only once per term.
      long current =
          await(session(0).client.getClusterClient().listMember()).getHeader().getRaftTerm();
      if (leader.isEmpty() || current != term) {
        term = current;
        leader = IntStream.range(0, Site.NODES).filter(this::isLeader).boxed().findFirst();
      }
      return leader;
    }

    private boolean isLeader(int node) {
      var status =
          await(
              session(node)
                  .client
                  .getMaintenanceClient()
                  .statusMember(servers.get(node).toString()));
      return status.getLeader() == status.getHeader().getMemberId();
    }

    private Session session(int connection) {
      return sessions.computeIfAbsent(connection, key -> connect(key % Site.NODES));
    }

    @Override
    public Session connect(int node) {
      Client client = Client.builder().endpoints(servers.get(node)).build();
      return new Session(client, grant(client));
    }
  }
}
