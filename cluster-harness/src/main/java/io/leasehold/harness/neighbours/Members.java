package io.leasehold.harness.neighbours;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Program;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The drill's three servers, with the memory settings of the image in a container of 1 GiB. */
final class Members implements AutoCloseable {

  static final String CLUSTER = "neighbours";
  static final long MEMORY_BYTES = 1L << 30;

  /** The number of leases that are held for an hour, so that listings are large. */
  static final int STOCK = 10_000;

  static final List<String> JVM_OPTIONS =
      List.of(
          "-XX:MaxRAMPercentage=50",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:MaxRAM=" + MEMORY_BYTES,
          // The JVM selects this collector in such a container.
          "-XX:+UseSerialGC",
          // Three optimizing compilers would take most of a small machine for the whole run.
          "-XX:TieredStopAtLevel=1");

  private static final String IDENTITIES_FLAG = "--http-identities-file";
  private static final int LEASES_PER_CLIENT = 1_000;
  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final Duration REQUEST_MAX = Duration.ofSeconds(30);

  private final Secrets secrets;
  private final List<Node> nodes = new ArrayList<>();

  private final LocalCluster cluster;

  record Node(ChildProcess process, int httpPort, int clientPort) {
    String id() {
      return process.name();
    }
  }

  Members(Secrets secrets) {
    this.secrets = secrets;
    this.cluster =
        LocalCluster.of(
            NodePlan.cluster(
                CLUSTER, secrets.directory(), 3, NodePlan.DEFAULT_ELECTION, JVM_OPTIONS));
  }

  static String stock(int index) {
    return String.format(Locale.ROOT, "stock-%05d", index);
  }

  /** Starts the members, from this process' classes or from a jar, and waits until they serve. */
  void start(Optional<Path> jar) throws IOException, GeneralSecurityException {
    secrets.create(cluster.ids());
    boolean hasIdentities =
        jar.isEmpty()
            || Program.java(Main.class, "node", "--help")
                .jar(jar.get())
                .output()
                .contains(IDENTITIES_FLAG);
    cluster.withClientPorts().with((id, node) -> addFlags(id, node, hasIdentities));
    cluster.with((_, node) -> jar.ifPresent(node::jar)).launchAll();
    for (String id : cluster.ids()) {
      Node node =
          new Node(cluster.process(id), cluster.plan(id).http().port(), cluster.clientPort(id));
      nodes.add(node);
      cluster.awaitReady(id);
      Patience.until("health of " + id, START_MAX, () -> field(node, "/health", "state"));
    }
  }

  private void addFlags(String id, Program node, boolean hasIdentities) {
    // Without TLS, all remote clients have one identity.
    node.arguments(
        "--client-admins=" + Secrets.ADMIN + "," + (secrets.tls() ? Secrets.SCRIPT : "*"));
    if (hasIdentities) {
      node.arguments(IDENTITIES_FLAG, secrets.identities());
    }
    if (secrets.tls()) {
      node.arguments("--tls-key", secrets.pem(id), "--tls-trusted", secrets.pem("ca"));
      node.arguments("--http-tls-key", secrets.pem(id));
    }
  }

  NodePlan plan(Node node) {
    return cluster.plan(node.id());
  }

  void acquireStock() {
    for (int first = 0; first < STOCK; first += LEASES_PER_CLIENT) {
      try (RemoteLeases client =
          RemoteLeases.connect(
              config(leader(), Secrets.BYSTANDER, "stock").withRequestTimeout(REQUEST_MAX))) {
        List<CompletableFuture<Boolean>> grants = new ArrayList<>();
        for (int i = first; i < first + LEASES_PER_CLIENT; i++) {
          Lease lease = client.lease(LeaseSettings.of(stock(i), "stock", Duration.ofHours(1)));
          grants.add(lease.acquire().toCompletableFuture());
        }
        grants.forEach(CompletableFuture::join);
      }
    }
  }

  List<Node> all() {
    return nodes;
  }

  Node leader() {
    return Patience.until(
        "a leader",
        START_MAX,
        () ->
            nodes.stream()
                .filter(node -> field(node, "/status", "role").equals(Optional.of("LEADER")))
                .findFirst());
  }

  private Optional<String> field(Node node, String path, String name) {
    try (HttpCaller http = admin(node)) {
      return Optional.of(http.get(path).path(name).asString());
    } catch (IOException notYet) {
      return Optional.empty();
    }
  }

  HttpCaller admin(Node node) {
    return new HttpCaller(node.httpPort(), secrets.identity(Secrets.ADMIN), REQUEST_MAX);
  }

  /** Configures a client that cannot evade to another member. */
  RemoteLeasesConfig config(Node node, String identity, String name) {
    RemoteLeasesConfig config =
        RemoteLeasesConfig.of(CLUSTER, HostPort.LOOPBACK + ":" + node.clientPort())
            .withName(name)
            .withoutDiscovery();
    return secrets.tls() ? config.withTls(secrets.files(identity)) : config;
  }

  /** Returns the bytes of heap in use after a full collection. */
  long liveHeap(Node node) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    // The histogram's last line is "Total OBJECTS BYTES".
    String histogram =
        Program.of(jcmd, node.process().pid(), "GC.class_histogram").output().strip();
    Files.writeString(secrets.directory().resolve(node.id() + ".heap"), histogram);
    try {
      return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    } catch (NumberFormatException e) {
      throw new IOException("jcmd printed no histogram: " + histogram, e);
    }
  }

  /** Returns the most bytes that have been resident; empty except on Linux. */
  static OptionalLong peakMemory(Node node) {
    try {
      return Files.readAllLines(Path.of("/proc/" + node.process().pid(), "status")).stream()
          .filter(line -> line.startsWith("VmHWM:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .findFirst();
    } catch (IOException unknown) {
      return OptionalLong.empty();
    }
  }

  @Override
  public void close() {
    cluster.killAll();
    cluster.close();
  }
}
