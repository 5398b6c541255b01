package io.leasehold.bench.features;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.compare.Candidate;
import io.leasehold.bench.compare.LeaseholdStore;
import io.leasehold.bench.compare.RecipeLock;
import io.leasehold.bench.compare.Site;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A build of Leasehold. Member 0 is embedded in a driver, and members 1 and 2 are servers. Member 1
 * leads. A second driver has the remote clients and the callers of HTTP.
 */
final class LeaseholdDeployment implements Deployment {

  private static final int RESTARTED = 2;

  private final Candidate candidate;
  private final Path launcher;
  private final Path folder;
  private final LocalCluster servers;
  private final List<Integer> ports = FreePorts.find(Site.NODES);
  private final List<Integer> clientPorts = FreePorts.find(Site.NODES);
  private final List<Integer> httpPorts = FreePorts.find(Site.NODES);
  private final NodeClient leader =
      NodeClient.of(new HostPort(Site.HOST, httpPorts.get(Workload.MAIN_NODE)));

  private final Map<Via, DriverProcess> drivers = new HashMap<>();

  LeaseholdDeployment(Candidate candidate, Path launcher, Path folder) {
    this.candidate = candidate;
    this.launcher = launcher.toAbsolutePath();
    this.folder = folder;
    this.servers =
        LocalCluster.of(List.of(plan(1), plan(2))).with((id, node) -> node.arguments(flags(id)));
  }

  @Override
  public void start() throws IOException {
    if (!candidate.classPath().isEmpty()) {
      servers.with((_, node) -> node.jar(Path.of(candidate.classPath())));
    }
    servers.launchAll();
    startDriver(Via.EMBEDDED);
    startDriver(Via.REMOTE);
    servers.ids().forEach(servers::awaitReady);
    for (int node = 0; node < Site.NODES; node++) {
      driver(Via.REMOTE).ask("serve", node, "ready" + node + "-");
    }
    driver(Via.REMOTE).ask("close");
  }

  private NodePlan plan(int node) {
    List<Member> members = LeaseholdStore.members(ports);
    String id = members.get(node).id();
    Path data = folder.resolve(id);
    return new NodePlan(
        LeaseholdStore.CLUSTER,
        id,
        members,
        data,
        new HostPort(Site.HOST, httpPorts.get(node)),
        NodePlan.DEFAULT_ELECTION,
        candidate.jvmOptions());
  }

  private List<String> flags(String id) {
    int node = 1 + servers.ids().indexOf(id);
    return List.of("--client-port=" + clientPorts.get(node), "--client-admins=*");
  }

  private void startDriver(Via via) {
    int worker = via == Via.EMBEDDED ? 0 : Site.NODES;
    Site site = new Site(candidate.store().name(), worker, folder, ports, clientPorts);
    drivers.put(via, new DriverProcess(candidate, site, httpPorts.get(Workload.MAIN_NODE)));
  }

  private DriverProcess driver(Via via) {
    return requireNonNull(drivers.get(via == Via.EMBEDDED ? via : Via.REMOTE));
  }

  @Override
  public boolean offers(Feature feature, Via via) {
    return true;
  }

  @Override
  public Trial prepare(Feature feature, Via via, int size, String name, Scope scope) {
    restoreLeader();
    driver(Via.REMOTE).ask("stock", feature.needsStock() ? size : 0);
    if (feature == Feature.START) {
      return restart(via, name, scope);
    }
    if (feature.needsRecords() && (via == Via.HTTP || via == Via.COMMAND)) {
      // The records need a Java client, whose own trial is not run.
      var _ = driver(Via.REMOTE).prepare(feature, Via.REMOTE, size, name, scope);
    }
    return via == Via.COMMAND
        ? new CommandRuns(folder, scope).prepare(feature, size, i -> command(feature, name, i))
        : driver(via).prepare(feature, via, size, name, scope);
  }

  private void restoreLeader() {
    NodePlan plan = plan(Workload.MAIN_NODE);
    Trial.await(
        "the leadership of " + plan.id(),
        () ->
            plan.id().equals(Trial.await(leader.status()).leader())
                || Trial.await(
                    leader
                        .transfer(plan.id())
                        .handle((answer, e) -> e == null && answer.transferred())));
  }

  /** Kills a follower. The trial runs from its launch until a new client has a grant through it. */
  private Trial restart(Via via, String name, Scope scope) {
    scope.first(() -> driver(Via.REMOTE).ask("close"));
    if (via == Via.EMBEDDED) {
      driver(via).close();
    } else {
      servers.kill(plan(RESTARTED).id());
    }
    return Trial.of(() -> {
      if (via == Via.EMBEDDED) {
        startDriver(via);
      } else {
        launchServer();
      }
      driver(Via.REMOTE).ask("serve", via == Via.EMBEDDED ? 0 : RESTARTED, name);
    });
  }

  /** Starts the server as users do, with its launcher script. */
  private void launchServer() {
    NodePlan plan = plan(RESTARTED);
    servers.launch(
        plan.id(),
        Program.of(launcher, plan.arguments(), flags(plan.id()), "--end-with-stdin")
            .variables(Map.of("JAVA_OPTS_LEASEHOLD", String.join(" ", candidate.jvmOptions()))));
  }

  private List<String> command(Feature feature, String name, int index) {
    String words =
        switch (feature) {
          case QUEUE -> "run @ --lease # --wait 1m -- true";
          case SEMAPHORE ->
              "run @ --lease # --permits " + RecipeLock.PERMITS + " --wait 1m -- true";
          case WATCHES -> "watch @ #";
          case JOBS -> "run @ --lease #" + index + " --once-per 1s --wait 1m -- true";
          case CHECKPOINT_READS -> "get @ #" + index;
          case JOB_LISTING -> "jobs @ --prefix #";
          case LISTING -> "leases @ --prefix " + Feature.STOCK;
          case BACKUP -> "snapshot save @ #";
          case STATUS -> "status @";
          case RUN -> "run @ --lease # -- true";
          default -> throw new IllegalArgumentException("No command for " + feature);
        };
    String connection =
        "--cluster %s --connect %s:%d"
            .formatted(LeaseholdStore.CLUSTER, Site.HOST, clientPorts.get(Workload.MAIN_NODE));
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(List.of(words.replace("@", connection).replace("#", name).split(" ", -1)));
    return command;
  }

  @Override
  public List<ProcessHandle> processes() {
    return Stream.concat(
            servers.ids().stream().flatMap(id -> servers.process(id).tree().stream()),
            drivers.values().stream().flatMap(DriverProcess::processes))
        .toList();
  }

  @Override
  public void close() {
    drivers.values().forEach(DriverProcess::close);
    servers.killAll();
    servers.close();
  }
}
