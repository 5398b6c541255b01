package io.leasehold.bench.features;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.compare.Candidate;
import io.leasehold.bench.compare.LeaseholdStore;
import io.leasehold.bench.compare.RecipeLock;
import io.leasehold.bench.compare.Site;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.NodeProcess;
import io.leasehold.raft.MemberConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.Member;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  private final List<Integer> ports = FreePorts.find(Site.NODES);
  private final List<Integer> clientPorts = FreePorts.find(Site.NODES);
  private final List<Integer> httpPorts = FreePorts.find(Site.NODES);
  private final NodeClient leader =
      NodeClient.of(new HostPort(Site.HOST, httpPorts.get(Workload.MAIN_NODE)));
  private final Map<Integer, ProcessHandle> servers = new HashMap<>();
  private final Map<Via, DriverProcess> drivers = new HashMap<>();

  LeaseholdDeployment(Candidate candidate, Path launcher, Path folder) {
    this.candidate = candidate;
    this.launcher = launcher.toAbsolutePath();
    this.folder = folder;
  }

  @Override
  public void start() throws IOException {
    Optional<Path> jar =
        Optional.of(candidate.classPath()).filter(it -> !it.isEmpty()).map(Path::of);
    List<NodeProcess> started = new ArrayList<>();
    for (int node = 1; node < Site.NODES; node++) {
      NodeProcess server = NodeProcess.start(plan(node), flags(node), jar);
      started.add(server);
      servers.put(node, ProcessHandle.of(server.pid()).orElseThrow());
    }
    startDriver(Via.EMBEDDED);
    startDriver(Via.REMOTE);
    started.forEach(server -> server.awaitReady(Trial.LIMIT));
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
        MemberConfig.of(LeaseholdStore.CLUSTER, id, members, data).electionTimeoutMin(),
        candidate.jvmOptions());
  }

  private List<String> flags(int node) {
    return List.of("--client-port=" + clientPorts.get(node), "--client-admins=*");
  }

  private void startDriver(Via via) throws IOException {
    int worker = via == Via.EMBEDDED ? 0 : Site.NODES;
    Site site = new Site(candidate.store().name(), worker, folder, ports, clientPorts, false);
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
      ProcessHandle server = requireNonNull(servers.get(RESTARTED));
      server.destroyForcibly();
      server.onExit().join();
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

  private void launchServer() throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(plan(RESTARTED).arguments());
    command.addAll(flags(RESTARTED));
    command.add("--end-with-stdin");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT);
    builder.environment().put("JAVA_OPTS_LEASEHOLD", String.join(" ", candidate.jvmOptions()));
    servers.put(RESTARTED, builder.start().toHandle());
  }

  private List<String> command(Feature feature, String name, int index) {
    String words =
        switch (feature) {
          case QUEUE -> "run @ --lease # --wait 1m -- true";
          case SEMAPHORE ->
              "run @ --lease # --permits " + RecipeLock.PERMITS + " --wait 1m -- true";
          case WATCHES -> "watch @ #";
          case JOBS -> "run @ --lease #" + index + " --once-per 1s --wait 1m -- true";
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
            servers.values().stream().filter(ProcessHandle::isAlive),
            drivers.values().stream().flatMap(DriverProcess::processes))
        .toList();
  }

  @Override
  public void close() {
    drivers.values().forEach(DriverProcess::close);
    servers.values().forEach(ProcessHandle::destroyForcibly);
  }
}
