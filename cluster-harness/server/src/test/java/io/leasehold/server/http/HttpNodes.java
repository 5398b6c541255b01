package io.leasehold.server.http;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.raft.NodeHealth;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.time.VirtualTime;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The HTTP APIs of two nodes, over in-memory leases on virtual time. */
public final class HttpNodes implements AutoCloseable {

  public static final HostPort ANY_PORT = new HostPort(HostPort.LOOPBACK, 0);

  private static final List<Member> MEMBERS =
      List.of(new Member("n1", "127.0.0.1", 9001), new Member("n2", "::1", 9002));

  /** Members that fail leadership transfers to them, snapshots and backups. */
  public final Set<String> unable = new CopyOnWriteArraySet<>();

  /** Members whose digest differs from the others'. */
  public final Set<String> diverged = new CopyOnWriteArraySet<>();

  /** Members that respond to a transfer but do not become the leader. */
  public final Set<String> unwilling = new CopyOnWriteArraySet<>();

  /** Overrides a node's health, which is READY by default. */
  public final Map<String, NodeHealth.State> health = new ConcurrentHashMap<>();

  /** The failure tolerance that the nodes report. */
  public volatile OptionalInt tolerance = OptionalInt.empty();

  /** The number of bytes by which to enlarge a backup. */
  volatile int backupPadding;

  /** Replaces the default sender in the APIs that start later. */
  volatile Optional<BackupSender> backupSender = Optional.empty();

  public final VirtualTime time = new VirtualTime();
  public final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final HttpClient http = NodeClient.newHttp();
  private final Map<String, NodeHttp> nodes = new HashMap<>();
  private final Map<String, StoreStatus> statuses = new HashMap<>();

  public HttpNodes() {
    start("n1");
    start("n2");
  }

  public NodeClient client(String node) {
    return NodeClient.of(http, address(node));
  }

  public HostPort address(String node) {
    NodeHttp server = nodes.get(node);
    if (server == null) {
      throw new IllegalArgumentException("there is no node " + node);
    }
    return new HostPort(HostPort.LOOPBACK, server.port());
  }

  /** Sends a request without validating it. */
  public HttpResponse<String> send(String node, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address(node).uri() + path))
            .timeout(Duration.ofSeconds(10))
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .build();
    try {
      return http.send(request, BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(method + " " + path + " got no response", e);
    }
  }

  /** Starts another API of n1 with other access rules. It is closed with this object. */
  public HostPort startApi(String name, HttpAccess access) {
    return startApi(name, "n1", access);
  }

  /** Like {@link #startApi(String, HttpAccess)}, for any node. */
  public HostPort startApi(String name, String node, HttpAccess access) {
    start(name, node, cluster.node(name), access);
    return address(name);
  }

  Set<String> routes() {
    return nodes.get("n1").routes().names();
  }

  MemberControl control(String node) {
    return new Control(node);
  }

  /** Sets a node's leader and failure. */
  public void setStatus(String node, Optional<String> leader, Optional<String> failure) {
    synchronized (statuses) {
      statuses.put(node, status(node, leader, failure, MEMBERS));
    }
  }

  /** Sets a node's warning about another member. */
  public void setMemberWarning(String node, String member, String warning) {
    synchronized (statuses) {
      StoreStatus now = status(node);
      statuses.put(
          node,
          new StoreStatus(
              node,
              now.role(),
              now.leader(),
              now.term(),
              now.appliedIndex(),
              now.leaseTimeNanos(),
              now.members(),
              now.listeners(),
              now.waitsFor(),
              now.warning(),
              Map.of(member, warning),
              now.failure(),
              now.dismissed()));
    }
  }

  /** Makes a node the only member of its cluster, and its leader. */
  public void setSoleMember(String node) {
    synchronized (statuses) {
      Member alone = new Member(node, "127.0.0.1", 9001);
      statuses.put(node, status(node, Optional.of(node), Optional.empty(), List.of(alone)));
    }
  }

  @Override
  public void close() {
    nodes.values().forEach(NodeHttp::close);
    cluster.close();
  }

  private void start(String node) {
    setStatus(node, Optional.of("n1"), Optional.empty());
    start(node, node, cluster.node(node), HttpAccess.of(ANY_PORT, Optional.empty()));
  }

  private void start(String name, String node, LeaseProvider leases, HttpAccess access) {
    nodes.put(
        name,
        NodeHttp.start(
            ANY_PORT,
            access,
            node,
            leases,
            control(node),
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT)));
  }

  /** A fake member, whose behaviour the public fields control. */
  private final class Control implements MemberControl {

    private final String node;

    Control(String node) {
      this.node = node;
    }

    @Override
    public StoreStatus status() {
      return HttpNodes.this.status(node);
    }

    @Override
    public CompletionStage<OptionalInt> failureTolerance() {
      return CompletableFuture.completedFuture(tolerance);
    }

    @Override
    public CompletionStage<NodeHealth> health() {
      Optional<String> failure = status().failure();
      if (failure.isPresent()) {
        return CompletableFuture.completedFuture(
            new NodeHealth(
                NodeHealth.State.NOT_SERVING,
                List.of("this node has stopped serving: " + failure.get()),
                status()));
      }
      NodeHealth.State state = health.getOrDefault(node, NodeHealth.State.READY);
      List<String> reasons =
          state == NodeHealth.State.READY
              ? List.of()
              : List.of(
                  "the disk is slow: check its latency", "member n2 is unresponsive: restart it");
      return CompletableFuture.completedFuture(new NodeHealth(state, reasons, status()));
    }

    @Override
    public CompletionStage<Void> addMember(Member added) {
      return status().members().contains(added)
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.failedFuture(
              new LeaseUnavailableException(added.id() + " does not answer at " + added.address()));
    }

    @Override
    public CompletionStage<Void> removeMember(String removed) {
      if (status().members().stream().noneMatch(member -> member.id().equals(removed))) {
        throw new InvalidLeaseArgumentException("member", "must be one of the members: " + removed);
      }
      // Keep the member in the status, like a replica that has not applied the removal yet.
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Boolean> transferLeadership(String to) {
      if (!nodes.containsKey(to)) {
        throw new InvalidLeaseArgumentException("to", "must be one of the members: " + to);
      }
      if (unable.contains(to)) {
        return CompletableFuture.failedFuture(
            new LeaseUnavailableException("member " + to + " does not answer"));
      }
      boolean willing = !unwilling.contains(to);
      if (willing) {
        nodes.keySet().forEach(each -> setStatus(each, Optional.of(to), Optional.empty()));
      }
      return CompletableFuture.completedFuture(willing);
    }

    @Override
    public CompletionStage<Long> snapshot() {
      return unable.contains(node)
          ? CompletableFuture.failedFuture(
              new LeaseUnavailableException("there is nothing yet to take a snapshot of"))
          : CompletableFuture.completedFuture(41L);
    }

    @Override
    public CompletionStage<Long> backup(Path file) {
      if (unable.contains(node)) {
        return CompletableFuture.failedFuture(new LeaseUnavailableException("the disk is full"));
      }
      try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
        zip.putNextEntry(new ZipEntry("backup.properties"));
        String manifest =
            String.join(
                "\n",
                "format=1",
                "name=" + new UUID(0, 0),
                "cluster=test",
                "term=1",
                "index=41",
                "takenAtSeconds=0",
                "leases=3",
                "longestTtlMillis=10000",
                "majorityConfirmed=" + node.equals("n1"));
        zip.write(manifest.getBytes(StandardCharsets.UTF_8));
        if (backupPadding > 0) {
          zip.closeEntry();
          zip.setLevel(0);
          zip.putNextEntry(new ZipEntry("table/padding"));
          zip.write(new byte[backupPadding]);
        }
        return CompletableFuture.completedFuture(41L);
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public BackupSender backupSender() {
      Path spool = Path.of(System.getProperty("java.io.tmpdir"));
      return backupSender.orElseGet(() ->
          new BackupSender(node, () -> spool.resolve("leasehold-backup-" + UUID.randomUUID())));
    }

    @Override
    public AuditLog auditLog() {
      return AuditLog.ofProcess(node);
    }

    @Override
    public MemberControl onBehalfOf(AuditLog caller) {
      return this;
    }

    @Override
    public CompletionStage<TableDigest> digestAt(long index) {
      String all = diverged.contains(node) ? "other" : "same";
      return CompletableFuture.completedFuture(new TableDigest(Math.max(index, 42), 7, 9, all));
    }
  }

  private StoreStatus status(String node) {
    synchronized (statuses) {
      StoreStatus status = statuses.get(node);
      if (status == null) {
        throw new IllegalArgumentException("there is no node " + node);
      }
      return status;
    }
  }

  private static StoreStatus status(
      String node, Optional<String> leader, Optional<String> failure, List<Member> members) {
    return new StoreStatus(
        node,
        leader.equals(Optional.of(node)) ? StoreStatus.Role.LEADER : StoreStatus.Role.FOLLOWER,
        leader,
        3,
        42,
        7_000_000_000L,
        members,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        failure,
        false);
  }
}
