package io.leasehold.bench.scale;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Commands;
import io.leasehold.bench.scale.ScaleProcess.LoadResult;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Upgrades three nodes from the last release under load, as leaders and as followers, under old and
 * new leaders. Every node holds a large session when it is closed. After every step, the replicas'
 * digests are compared, and each process saves a checkpoint and reads all earlier ones.
 *
 * <p>On slow cores, a replaced member can need over 30 s to apply its log, so a failed addition is
 * repeated once.
 */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description =
        "Exits with 1 if replicas differ, a lease or checkpoint is lost, or a request fails.")
public final class RollingUpgrade implements Callable<Integer> {

  /** Long enough for leases to survive a restart while one member is down. */
  private static final Duration TTL = Duration.ofSeconds(20);

  /** The timed leases that each process uses at a time. */
  private static final int TIMED_LEASES = 4;

  @Parameters(paramLabel = "JAR", description = "cluster-harness.jar of the last release.")
  Path oldJar = Path.of("");

  @Option(names = "--leases", description = "Session size (default: ${DEFAULT-VALUE}).")
  int size = 20_000;

  @Option(
      names = "--clients",
      description = "Remote clients of each version (default: ${DEFAULT-VALUE}).")
  int clientsEach;

  @Option(
      names = "--moved",
      description =
          "Grow the old cluster from one member and move it to new addresses first. After the"
              + " upgrade, replace a wiped member.")
  boolean moved;

  @Option(
      names = "--down",
      description = "Keep the last member down while the others are upgraded.")
  boolean down;

  private final List<ScaleProcess> nodes = new ArrayList<>();
  private final List<ScaleProcess> clients = new ArrayList<>();
  private final List<Integer> clientPorts = FreePorts.find(3);

  private final SortedSet<String> checkpoints = new TreeSet<>();
  private final Set<ScaleProcess> stopped = new HashSet<>();
  private String oldClassPath = "";

  @Override
  public Integer call() throws IOException {
    WorkFolder folder = WorkFolder.create("upgrade");
    System.out.println("Data and logs, which are kept after a failure: " + folder.path());
    try {
      upgrade(ClusterPlan.ofThree(folder.path()));
    } finally {
      clients.forEach(ScaleProcess::close);
      nodes.forEach(ScaleProcess::close);
    }
    folder.close();
    return 0;
  }

  private void upgrade(ClusterPlan first) throws IOException {
    oldClassPath =
        ClassPaths.onRelease(
            oldJar, first.folder(), ScaleNode.class, BenchLog.class, Commands.class);
    ClusterPlan plan = moved ? growAndStop(first, oldClassPath) : first;
    List<String> seeds = new ArrayList<>();
    for (int place = 0; place < 3; place++) {
      nodes.add(start(plan, place, oldClassPath));
      seeds.add(plan.members().get(place).host() + ":" + clientPorts.get(place));
    }
    nodes.forEach(ScaleProcess::awaitQuorum);
    if (clientsEach > 0) {
      String all = String.join(",", seeds);
      clients.add(
          ScaleProcess.start(plan, "old-clients", oldClassPath, "clients", all, clientsEach));
      clients.add(
          ScaleProcess.start(plan, "new-clients", ClassPaths.OWN, "clients", all, clientsEach));
    }
    clients.forEach(client -> client.hold(clientsEach, TTL));
    saveAndRead();
    if (down) {
      stop(2);
    }
    int oldLeader = down ? 1 : 2;
    restart(plan, 0, 0, "first old node closes while it leads");
    restart(plan, 0, oldLeader, "new node closes under an old leader");
    restart(plan, 0, oldLeader, oldClassPath, "new node is rolled back under an old leader");
    restart(plan, 0, oldLeader, "old node closes under an old leader");
    restart(plan, 1, 0, "old node closes under a new leader");
    restart(plan, 0, 0, oldClassPath, "new node is rolled back while it leads");
    restart(plan, 0, 1, "the node is upgraded again");
    restart(plan, 1, 0, "new node closes under a new leader, one old member left");
    if (down) {
      List<ScaleProcess> others = loadAllBut(nodes.get(2));
      resume(plan, 2, oldClassPath);
      check(others, "the old node returns");
    }
    restart(plan, 2, 2, "last old node closes while it leads");
    restart(plan, 1, 0, "new node closes in the upgraded cluster");
    if (moved) {
      replaceWiped(plan);
      restart(plan, 1, 0, "the replaced member completes the quorum");
      restart(plan, 0, 2, "the replaced member leads");
    }
  }

  private static Path directory(ClusterPlan plan, int place) {
    return plan.folder().resolve(plan.members().get(place).id());
  }

  private void stop(int place) {
    nodes.get(place).shutDown();
    stopped.add(nodes.get(place));
  }

  private void resume(ClusterPlan plan, int place, String classPath) {
    nodes.set(place, start(plan, place, classPath));
    nodes.get(place).awaitQuorum();
  }

  /** Grows a cluster from one member, stops it, and returns the same members at new addresses. */
  private ClusterPlan growAndStop(ClusterPlan plan, String classPath) {
    for (int place = 0; place < 3; place++) {
      ClusterPlan grown = new ClusterPlan(plan.members().subList(0, place + 1), plan.folder());
      nodes.add(start(grown, place, classPath));
      if (place > 0) {
        nodes.getFirst().add(plan.members().get(place), nodes.get(place));
      }
      nodes.get(place).awaitQuorum();
    }
    // Choose the new ports while the old ones are still bound, so that they differ.
    ClusterPlan next = ClusterPlan.ofThree(plan.folder());
    nodes.forEach(ScaleProcess::shutDown);
    nodes.clear();
    System.out.println(
        "grown at %s, moving to %s"
            .formatted(Member.textOf(plan.members()), Member.textOf(next.members())));
    return next;
  }

  private void replaceWiped(ClusterPlan plan) throws IOException {
    Member wiped = plan.members().get(2);
    List<ScaleProcess> others = loadAllBut(nodes.get(2));
    nodes.get(2).close();
    PlatformFiles.CURRENT.deleteTree(directory(plan, 2));
    nodes.set(2, start(plan, 2, ClassPaths.OWN));
    nodes.get(0).add(wiped, nodes.get(2));
    nodes.get(2).requireServing(TTL);
    check(others, "a wiped member is replaced");
  }

  private ScaleProcess start(ClusterPlan plan, int place, String classPath) {
    int clientPort = clientsEach > 0 ? clientPorts.get(place) : 0;
    return ScaleProcess.start(
        plan,
        plan.members().get(place).id(),
        classPath,
        "member",
        Member.textOf(plan.members()),
        clientPort);
  }

  private void restart(ClusterPlan plan, int place, int leader, String step) {
    restart(plan, place, leader, ClassPaths.OWN, step);
  }

  /** Restarts one node while the others and the clients are under load. */
  private void restart(ClusterPlan plan, int place, int leader, String classPath, String step) {
    nodes.get(leader).lead();
    ScaleProcess closing = nodes.get(place);
    List<ScaleProcess> others = loadAllBut(closing);
    closing.hold(size, TTL);
    closing.shutDown();
    nodes.set(place, start(plan, place, classPath));
    nodes.get(place).awaitFreed(closing, size);
    check(others, step);
  }

  private List<ScaleProcess> loadAllBut(ScaleProcess closing) {
    List<ScaleProcess> others = running().filter(node -> !node.equals(closing)).toList();
    others.forEach(node -> node.startLoad(TTL, TIMED_LEASES));
    return others;
  }

  private Stream<ScaleProcess> running() {
    return Stream.concat(nodes.stream(), clients.stream()).filter(node -> !stopped.contains(node));
  }

  /**
   * Ends the load and checks its results. Also checks that the clients still hold the leases they
   * acquired at the start, the checkpoints, and that the replicas' digests match.
   */
  private void check(List<ScaleProcess> others, String step) {
    clients.forEach(client -> client.requireHeld(clientsEach));
    List<LoadResult> results = others.stream().map(ScaleProcess::stopLoad).toList();
    saveAndRead();
    List<String> digests = Patience.until("Digests at one index", TTL, this::digestsAtOneIndex);
    if (digests.stream().distinct().count() != 1
        || !results.stream().allMatch(LoadResult::isClean)) {
      throw new IllegalStateException(step + ": " + digests + " " + results);
    }
    System.out.println(step + ": equal at " + digests.getFirst() + "\n  " + results);
  }

  private void saveAndRead() {
    for (ScaleProcess node : running().toList()) {
      String name = "saved-" + checkpoints.size();
      node.save(name);
      checkpoints.add(name);
    }
    running().forEach(node -> node.requireCheckpoints(checkpoints));
  }

  private Optional<List<String>> digestsAtOneIndex() {
    String index = nodes.getFirst().ask("applied");
    List<String> digests =
        running().filter(nodes::contains).map(node -> node.ask("digest " + index)).toList();
    long indexes = digests.stream().map(digest -> digest.split(" ")[0]).distinct().count();
    return indexes == 1 ? Optional.of(digests) : Optional.empty();
  }
}
