package io.leasehold.bench.compare;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Leasehold with its default configuration. */
public final class LeaseholdStore implements Store {

  public static final String CLUSTER = "bench";
  private static final List<String> IDS = List.of("n0", "n1", "n2");

  /** Outlasts the first requests of many clients in a new JVM, on two slow cores. */
  private static final Duration COLD_TIMEOUT = Duration.ofSeconds(30);

  @Override
  public String name() {
    return "leasehold";
  }

  @Override
  public boolean isEmbedded() {
    return true;
  }

  @Override
  public Endpoint open(Site site) {
    int node = site.worker();
    if (node == Site.NODES) {
      return new Remote(site.clientPorts(), new HashMap<>());
    }
    MemberConfig config =
        MemberConfig.of(
            CLUSTER, IDS.get(node), members(site.ports()), site.folder().resolve(IDS.get(node)));
    if (!site.clientPorts().isEmpty()) {
      config = config.withClientPort(site.clientPorts().get(node));
    }
    return new Embedded(RaftLeases.start(config));
  }

  /** Returns the members that listen on these ports. */
  public static List<Member> members(List<Integer> ports) {
    return IntStream.range(0, Site.NODES)
        .mapToObj(i -> new Member(IDS.get(i), Site.HOST, ports.get(i)))
        .toList();
  }

  /** Each client gets all seeds and chooses its member itself. */
  private record Remote(List<Integer> clientPorts, Map<Integer, RemoteLeases> clients)
      implements Endpoint {

    @Override
    public Contender contender(int connection, String lease, String owner) {
      return LeaseholdClient.contender(client(connection), lease, owner);
    }

    @Override
    public MemberClient connect(int node) {
      String seed = Site.HOST + ":" + clientPorts.get(node);
      RemoteLeases client =
          RemoteLeases.connect(
              RemoteLeasesConfig.of(CLUSTER, seed)
                  .withoutDiscovery()
                  .withRequestTimeout(COLD_TIMEOUT));
      return new LeaseholdClient(client, client::admin, client::close);
    }

    private RemoteLeases client(int connection) {
      return clients.computeIfAbsent(
          connection, _ -> RemoteLeases.connect(RemoteLeasesConfig.of(CLUSTER, seeds())));
    }

    private String seeds() {
      return clientPorts.stream()
          .map(port -> Site.HOST + ":" + port)
          .collect(Collectors.joining(","));
    }

    @Override
    public Optional<Integer> leader() {
      throw new UnsupportedOperationException("only worker 0 reports the leader");
    }
  }

  private record Embedded(RaftLeases node) implements Endpoint {

    @Override
    public Contender contender(int connection, String lease, String owner) {
      return LeaseholdClient.contender(node, lease, owner);
    }

    /** All clients share this member. */
    @Override
    public MemberClient connect(int ignored) {
      return new LeaseholdClient(node, node::admin, () -> {});
    }

    @Override
    public Optional<Integer> leader() {
      return node.status().leader().map(IDS::indexOf);
    }

    @Override
    public void restoreLeader() {
      if (!leader().equals(Optional.of(0))) {
        // After a failed transfer, the callers run on the current leader.
        node.admin()
            .transferLeadership(IDS.getFirst())
            .exceptionally(_ -> false)
            .toCompletableFuture()
            .join();
      }
    }
  }
}
