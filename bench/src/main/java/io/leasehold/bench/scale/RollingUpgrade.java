package io.leasehold.bench.scale;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Commands;
import io.leasehold.bench.process.ReleaseOnClose;
import io.leasehold.bench.scale.ScaleProcess.LoadResult;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.Member;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Upgrades three nodes from an earlier release under load. Every node holds a large session when it
 * is closed, and the replicas' digests are compared after every step.
 *
 * <p>On slow cores, a replaced member can need over 30 s to apply its log, so a failed addition is
 * repeated once.
 */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = "Exits with 1 if replicas differ, a lease is lost or a request fails.")
public final class RollingUpgrade implements Callable<Integer> {

  /**
   * Long enough for leases to survive the pause while a cluster with members of the earlier release
   * ends a large session in one log entry.
   */
  private static final Duration TTL = Duration.ofSeconds(20);

  /** The timed leases that each process uses at a time. */
  private static final int TIMED_LEASES = 4;

  @Parameters(paramLabel = "JAR", description = "cluster-harness.jar of the earlier release.")
  Path oldJar = Path.of("");

  @Option(names = "--leases", description = "Session size (default: ${DEFAULT-VALUE}).")
  int size = 20_000;

  @Option(
      names = "--clients",
      description = "Remote clients of each version; 0 for release 1 (default: ${DEFAULT-VALUE}).")
  int clientsEach;

  @Option(
      names = "--moved",
      description =
          "Grow the old cluster from one member and move it to new addresses first. After the"
              + " upgrade, replace a wiped member.")
  boolean moved;

  private final List<ScaleProcess> nodes = new ArrayList<>();
  private final List<ScaleProcess> clients = new ArrayList<>();
  private final List<Integer> clientPorts = FreePorts.find(3);

  @Override
  public Integer call() throws IOException {
    WorkFolder folder = WorkFolder.create("upgrade");
    System.out.println("Data and logs, which are kept after a failure: " + folder.path());
    try {
      upgrade(ClusterPlan.ofThree(folder.path()));
    } finally {
      clients.forEach(ScaleProcess::kill);
      nodes.forEach(ScaleProcess::kill);
    }
    folder.close();
    return 0;
  }

  private void upgrade(ClusterPlan first) throws IOException {
    String oldClassPath =
        oldJar.toRealPath()
            + File.pathSeparator
            + ClassPaths.extract(
                first.folder(),
                ScaleNode.class,
                BenchLog.class,
                Commands.class,
                ReleaseOnClose.class);
    ClusterPlan plan = moved ? growAndStop(first, oldClassPath) : first;
    List<String> seeds = new ArrayList<>();
    for (int place = 0; place < 3; place++) {
      nodes.add(start(plan, place, oldClassPath));
      seeds.add(plan.members().get(place).host() + ":" + clientPorts.get(place));
    }
    nodes.forEach(ScaleProcess::awaitQuorum);
    if (clientsEach > 0) {
      String all = String.join(",", seeds);
      clients.add(ScaleProcess.clients(plan, "old-clients", oldClassPath, all, clientsEach));
      clients.add(ScaleProcess.clients(plan, "new-clients", ClassPaths.OWN, all, clientsEach));
    }
    clients.forEach(client -> client.hold(clientsEach, TTL));
    restart(plan, 0, 2, "old node closes under an old leader");
    restart(plan, 0, 2, "new node closes under an old leader");
    restart(plan, 1, 0, "old node closes under a new leader");
    restart(plan, 1, 0, "new node closes under a new leader, one old member left");
    restart(plan, 2, 2, "last old node closes while it leads");
    restart(plan, 1, 0, "new node closes in the upgraded cluster");
    if (moved) {
      replaceWiped(plan);
      restart(plan, 1, 0, "the replaced member completes the quorum");
      restart(plan, 0, 2, "the replaced member leads");
    }
  }

  /** Grows a cluster from one member, stops it, and returns the same members at new addresses. */
  private ClusterPlan growAndStop(ClusterPlan plan, String classPath) throws IOException {
    for (int place = 0; place < 3; place++) {
      ClusterPlan grown = new ClusterPlan(plan.members().subList(0, place + 1), plan.folder());
      nodes.add(start(grown, place, classPath));
      if (place > 0) {
        nodes.get(0).add(plan.members().get(place), nodes.get(place));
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
    nodes.get(2).kill();
    PlatformFiles.CURRENT.deleteTree(plan.folder().resolve(wiped.id()));
    nodes.set(2, start(plan, 2, ClassPaths.OWN));
    nodes.get(0).add(wiped, nodes.get(2));
    nodes.get(2).requireServing(TTL);
    check(others, "a wiped member is replaced");
  }

  private ScaleProcess start(ClusterPlan plan, int place, String classPath) throws IOException {
    int clientPort = clientsEach > 0 ? clientPorts.get(place) : 0;
    return ScaleProcess.member(plan, plan.members().get(place).id(), classPath, clientPort);
  }

  /** Restarts one node on this build while the other two and the clients are under load. */
  private void restart(ClusterPlan plan, int place, int leader, String step) throws IOException {
    nodes.get(leader).lead();
    ScaleProcess closing = nodes.get(place);
    List<ScaleProcess> others = loadAllBut(closing);
    closing.hold(size, TTL);
    closing.shutDown();
    nodes.set(place, start(plan, place, ClassPaths.OWN));
    nodes.get(place).awaitFreed(closing, size);
    check(others, step);
  }

  private List<ScaleProcess> loadAllBut(ScaleProcess closing) {
    List<ScaleProcess> others =
        Stream.concat(nodes.stream(), clients.stream())
            .filter(node -> !node.equals(closing))
            .toList();
    others.forEach(node -> node.startLoad(TTL, TIMED_LEASES));
    return others;
  }

  /**
   * Ends the load and checks its results. Also checks that the clients still hold the leases they
   * acquired at the start, and that the replicas' digests match.
   */
  private void check(List<ScaleProcess> others, String step) {
    clients.forEach(client -> client.requireHeld(clientsEach));
    List<LoadResult> results = others.stream().map(ScaleProcess::stopLoad).toList();
    List<String> digests = Patience.until("Digests at one index", TTL, this::digestsAtOneIndex);
    if (digests.stream().distinct().count() != 1
        || !results.stream().allMatch(LoadResult::isClean)) {
      throw new IllegalStateException(step + ": " + digests + " " + results);
    }
    System.out.println(step + ": equal at " + digests.get(0) + "\n  " + results);
  }

  private Optional<List<String>> digestsAtOneIndex() {
    String index = nodes.get(0).ask("applied");
    List<String> digests = nodes.stream().map(node -> node.ask("digest " + index)).toList();
    long indexes = digests.stream().map(digest -> digest.split(" ")[0]).distinct().count();
    return indexes == 1 ? Optional.of(digests) : Optional.empty();
  }
}
