package io.leasehold.harness.drill;

import io.leasehold.harness.drill.Step.Flag;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members and the remote client of one run, with their settings. A fault's thread may look up
 * nodes; everything else is confined to the run's thread.
 */
final class Cluster implements AutoCloseable {

  static final String HOST = "127.0.0.1";

  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(300);
  private static final Duration AUTO_REPLACE_AFTER = Duration.ofSeconds(1);
  private static final long SMALL_LOG_BYTES = 8 << 10;

  record Client(RemoteLeases leases, Holder holder) {}

  private final String prefix;
  private final Path directory;
  private final Ledger ledger;
  private final Certificates certificates;
  private final FreePorts.Reservation ports = new FreePorts.Reservation();
  private final Map<String, Integer> clientPorts = new HashMap<>();
  private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
  private ClusterModel model = ClusterModel.NONE;
  private int generation;
  private int paths;
  private @Nullable Client client;

  /**
   * @param prefix starts each id, and tells concurrent runs apart in the log
   */
  Cluster(String prefix, Path directory, Ledger ledger) {
    this.prefix = prefix;
    this.directory = directory;
    this.ledger = ledger;
    this.certificates = new Certificates(directory);
  }

  /** Returns the state that is expected after the current step. */
  ClusterModel model() {
    return model;
  }

  void begin(Step step) {
    model = model.after(step);
  }

  String name() {
    return prefix + "cluster" + generation;
  }

  Certificates certificates() {
    return certificates;
  }

  Path newPath(String name) {
    return directory.resolve(name + "." + ++paths);
  }

  List<Node> nodes() {
    return List.copyOf(nodes.values());
  }

  /** Returns the nodes that a step's target names. */
  List<Node> nodes(String target) {
    return nodes().stream()
        .filter(node -> target.equals(Step.ALL) || node.id().equals(prefix + target))
        .toList();
  }

  Node node(String name) {
    return nodes(name).getFirst();
  }

  List<Node> voters() {
    return nodes().stream().filter(node -> !node.isListener()).toList();
  }

  List<Node> others(Node excluded) {
    return nodes().stream().filter(node -> !node.equals(excluded)).toList();
  }

  Optional<Node> leader() {
    return nodes().stream()
        .filter(
            node -> node.status().filter(now -> now.role() == StoreStatus.Role.LEADER).isPresent())
        .findFirst();
  }

  /** Returns the greatest term of any running member. */
  long term() {
    return nodes().stream()
        .flatMap(node -> node.status().stream())
        .mapToLong(StoreStatus::term)
        .max()
        .orElse(0);
  }

  List<Member> currentList() {
    return nodes().stream().map(Node::member).toList();
  }

  /**
   * Replaces the stopped nodes with a new, stopped node for each voter of the model, under a new
   * cluster name.
   */
  void recreate() {
    generation++;
    nodes.clear();
    model.voters().forEach(name -> create(name, false));
    nodes().forEach(node -> node.setList(currentList()));
    certificates.install(Certificates.CLIENT, certificates.issueClient(name()));
  }

  /** Creates a stopped node with a new address, an empty directory and the current member list. */
  Node create(String name, boolean listener) {
    Node node =
        new Node(new Member(prefix + name, HOST, ports.next()), listener, newPath(name), ledger);
    nodes.put(node.id(), node);
    node.setList(currentList());
    certificates.installMember(name(), node.id());
    return node;
  }

  void discard(Node node) {
    node.stop(false);
    nodes.remove(node.id());
  }

  void assignNewAddress(Node node) {
    node.moveTo(ports.next());
  }

  int clientPort(String id) {
    return clientPorts.computeIfAbsent(id, _ -> ports.next());
  }

  void start(Node node) {
    node.start(config(node));
  }

  MemberConfig config(Node node) {
    MemberConfig config =
        MemberConfig.of(name(), node.id(), node.list(), node.directory())
            .withElectionTimeout(ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2))
            .withCloseTimeout(CLOSE_TIMEOUT)
            .withBootstrap(!model.settings().contains(Flag.NO_BOOTSTRAP))
            .withClientPort(clientPort(node.id()))
            .withClientAdmins(Set.of(model.tls() ? Certificates.CLIENT : "*"));
    if (model.settings().contains(Flag.AUTO_REPLACE)) {
      config = config.withAutoReplaceAfter(AUTO_REPLACE_AFTER);
    }
    if (model.settings().contains(Flag.SMALL_LOG)) {
      config = config.withSnapshotLogBytes(SMALL_LOG_BYTES);
    }
    if (model.tls()) {
      config = config.withTls(certificates.files(name(), node.id()));
    }
    return node.isListener() ? config.asListener() : config;
  }

  /** Returns a member's admin API, either in process or through its client port. */
  ClusterAdmin admin(Node node, boolean remote) {
    return remote
        ? ClusterAdmin.connect(clientConfig(Stream.of(node.id())))
        : node.leases().admin();
  }

  private RemoteLeasesConfig clientConfig(Stream<String> ids) {
    String seeds = ids.map(id -> HOST + ":" + clientPort(id)).collect(Collectors.joining(","));
    RemoteLeasesConfig config =
        RemoteLeasesConfig.of(name(), seeds)
            .withName(prefix + "client")
            .withCloseTimeout(CLOSE_TIMEOUT);
    return model.tls() ? config.withTls(certificates.files(name(), Certificates.CLIENT)) : config;
  }

  /** Starts the remote client with the client ports of all present and future members. */
  void startClient() {
    RemoteLeases leases =
        RemoteLeases.connect(clientConfig(ClusterModel.NAMES.stream().map(name -> prefix + name)));
    client = new Client(leases, Holder.start(leases.name(), leases, ledger));
  }

  Client client() {
    return Objects.requireNonNull(client);
  }

  void stopClient() {
    if (client != null) {
      client.holder().stop();
      client.leases().close();
      client = null;
    }
  }

  /** Stops all members concurrently. */
  void stopAll(boolean crash) {
    CompletableFuture.allOf(
            nodes().stream()
                .map(node ->
                    CompletableFuture.runAsync(
                        () -> node.stop(crash),
                        task -> Threads.daemon(node.id() + "-stop", task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  @Override
  public void close() {
    try (ports) {
      stopClient();
      stopAll(false);
    }
  }
}
