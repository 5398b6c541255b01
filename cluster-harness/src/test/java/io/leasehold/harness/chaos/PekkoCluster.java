package io.leasehold.harness.chaos;

import static io.leasehold.harness.TestPrograms.testClass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Three Pekko nodes, each in its own JVM and network namespace. While a caller waits, it does an
 * orchestrator's work: it restarts downed nodes, and forms a cluster if there is none.
 */
final class PekkoCluster implements AutoCloseable {

  static final List<String> NODES = List.of("n1", "n2", "n3");

  private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(1);

  private final Path directory;
  private final Namespaces network;
  private final boolean embedded;
  private final int entities;
  private final Map<String, Worker> running = new TreeMap<>();
  private final Set<String> stopped = new HashSet<>();
  private final long beganNanos = System.nanoTime();
  private @Nullable Worker store;
  private @Nullable Worker founder;
  private int downings;

  PekkoCluster(Path directory, Namespaces network, boolean embedded, int entities) {
    this.directory = directory;
    this.network = network;
    this.embedded = embedded;
    this.entities = entities;
  }

  void start() throws IOException {
    Files.createFile(directory.resolve(PekkoNodeMain.LOCKS));
    if (!embedded) {
      Shell.run("ip", "-n", network.name(Namespaces.HUB), "link", "set", "lo", "up");
      store = launch(Namespaces.HUB, PekkoNodeMain.Store.class, List.of());
      var _ = store.await("ready", RESPONSE_LIMIT.multipliedBy(2));
    }
    for (String node : NODES) {
      start(node);
    }
  }

  void start(String node) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(embedded ? "embedded" : "remote", "" + entities, network.address(node)));
    NODES.forEach(each -> arguments.add(network.address(each)));
    stopped.remove(node);
    running.put(node, launch(node, PekkoNodeMain.class, arguments));
  }

  private Worker launch(String node, Class<?> main, List<String> arguments) throws IOException {
    Program program =
        testClass(main, directory, arguments)
            .under(network.prefix(node))
            .options("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m")
            .options(
                "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED"); // for Pekko's remoting
    return Worker.start(program, directory.resolve(node + ".log"), System::nanoTime);
  }

  void kill(String node) throws Exception {
    stopped.add(node);
    running.get(node).kill();
    awaitExit(node);
  }

  /** Sends SIGTERM, and waits for the process to exit. */
  void stop(String node) throws Exception {
    stopped.add(node);
    running.get(node).signal("TERM");
    awaitExit(node);
  }

  private void awaitExit(String node) throws Exception {
    await("the exit of " + node, Duration.ofMinutes(3), () -> !running.get(node).isAlive());
  }

  /** Drops a node's incoming and outgoing packets: either all, or only Pekko's. */
  void partition(String node, boolean onlyPekko) throws IOException {
    for (String chain : List.of("INPUT -i", "OUTPUT -o")) {
      String match = onlyPekko ? " -p tcp --dport " + PekkoNodeMain.PORT : "";
      network.iptables(node, "-A " + chain + " eth0" + match + " -j DROP");
    }
  }

  void heal(String node) throws IOException {
    network.iptables(node, "-F");
  }

  void runFor(Duration duration) throws Exception {
    long end = System.nanoTime() + duration.toNanos();
    await("the end of a pause", duration.plusMinutes(3), () -> System.nanoTime() - end > 0);
  }

  void awaitMember(String node) throws Exception {
    await(node + " to join", Duration.ofMinutes(5), () -> isMember(running.get(node)));
  }

  /** Waits until all nodes are up and reach all entities, and the singleton responds. */
  void awaitAllActors(Duration limit) throws Exception {
    await("all actors", limit, this::allRespond);
    try (FileChannel locks =
        FileChannel.open(directory.resolve(PekkoNodeMain.LOCKS), StandardOpenOption.WRITE)) {
      assertThat(locks.tryLock()).as("a second instance would be noticed").isNull();
    }
    report("all actors respond");
  }

  private boolean allRespond() {
    int singletons = 0;
    for (Worker node : running.values()) {
      String state = ask(node, "probe");
      if (!state.startsWith(NODES.size() + " " + PekkoNodeMain.TYPES * entities + " ")) {
        return false;
      }
      singletons += state.endsWith(" 1") ? 1 : 0;
    }
    return singletons > 0;
  }

  private static boolean isMember(Worker node) {
    return !List.of("", "0").contains(ask(node, "members"));
  }

  /** Returns an empty string if the node is starting or has exited. */
  private static String ask(Worker node, String request) {
    try {
      return node.hasSent("ready") ? node.ask(request, RESPONSE_LIMIT) : "";
    } catch (IOException exited) {
      return "";
    }
  }

  private void await(String what, Duration limit, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + limit.toNanos();
    do {
      if (System.nanoTime() - end > 0) {
        fail(
            "Timed out waiting for %s. Members, entities and singletons by node: %s",
            what, running.values().stream().map(node -> ask(node, "probe")).toList());
      }
      Patience.rest(Duration.ofMillis(500));
      orchestrate();
    } while (!condition.call());
    Path twice = directory.resolve(PekkoNodeMain.RAN_TWICE);
    assertThat(Files.exists(twice) ? Files.readString(twice) : null)
        .as("an actor that ran twice")
        .isNull();
  }

  private void orchestrate() throws IOException {
    for (String node : NODES) {
      if (!stopped.contains(node) && !running.get(node).isAlive()) {
        report(node + " was downed, and restarts");
        downings++;
        start(node);
      }
    }
    if ((founder == null || !founder.isAlive())
        && running.values().stream()
            .allMatch(node -> !node.isAlive() || ask(node, "members").equals("0"))) {
      founder = running.values().stream().filter(Worker::isAlive).findFirst().orElse(null);
      if (founder != null) {
        founder.send("found");
      }
    }
  }

  /** Returns how often a node has exited by itself. */
  int downings() {
    return downings;
  }

  void report(String event) {
    System.out.printf(
        "%4d s  %s%n", Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(), event);
  }

  @Override
  public void close() {
    List<Worker> all = new ArrayList<>(running.values());
    if (store != null) {
      all.add(store);
    }
    all.stream().filter(Worker::isAlive).forEach(Worker::kill);
    all.forEach(Worker::endedAt);
  }
}
