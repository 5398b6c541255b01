package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.workload.RunCertificates;
import io.leasehold.harness.check.history.HistoryHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of a run with their network, disks and clocks, isolated as well as the host allows.
 * Confined to the run's thread, except for {@link #close}.
 */
final class ChaosCluster implements AutoCloseable {

  /**
   * The nodes' clock rates; only their ratios matter. None is below 1, because libfaketime does not
   * fake {@code /proc/uptime}, and a clock that lags behind the uptime looks like a host suspend.
   */
  private static final double[] RATES = {1.1, 1.0, 1.05, 1.08, 1.0, 1.02, 1.1, 1.0, 1.05};

  private final ChaosSettings settings;
  private final Path work;
  private final Map<String, String> notes = new TreeMap<>();
  private final List<ChaosNode> members = new ArrayList<>();
  private final List<ChaosNode> clients = new ArrayList<>();
  private final Deque<Runnable> cleanUp = new ArrayDeque<>();

  /** Creates a cluster that keeps its temporary files in {@code work}. */
  ChaosCluster(ChaosSettings settings, Path work) {
    this.settings = settings;
    this.work = work;
  }

  /**
   * Sets up the network, disks and clocks without starting any node.
   *
   * @return the fault injector for this cluster
   */
  FaultRunner build(RunLog log) throws IOException {
    List<String> ids = ids("n", settings.nodes());
    List<String> clientIds = ids("c", settings.clients());
    Network network = network(ids, clientIds);
    onClose(network::close);
    Shims shims = Shims.compile(work);
    TimeNamespaces time = TimeNamespaces.probe();
    notes.put("network", network.means());
    notes.put("topology", network.topology());
    notes.put("clocks", time.means());
    Path guarded = Files.createDirectories(work.resolve("guarded"));
    RunEnvironment env =
        new RunEnvironment(
            settings,
            work,
            network,
            new MovedAddresses(this::nodes, settings.addressCache(), log),
            shims,
            time,
            log,
            () -> ChaosPrograms.node(settings.addressCache()),
            guarded);
    List<Double> rates = rates();
    Optional<Path> images = images();
    for (int place = 0; place < ids.size(); place++) {
      Path folder = work.resolve(ids.get(place) + "-disk");
      NodeDisk disk =
          images.isPresent() ? NodeDisk.mount(folder, images.get()) : NodeDisk.folder(folder);
      onClose(disk::close);
      notes.put("disks", disk.means());
      ChaosNode node =
          new ChaosNode(new NodeLaunch(ids.get(place), place, rates.get(place), disk, env));
      onClose(node::destroy);
      members.add(node);
    }
    for (String id : clientIds) {
      // Clients get the slowest clock rate, 1.0. It is the dangerous one for a holder, whose
      // deadlines then come late.
      ChaosNode client =
          new ChaosNode(new NodeLaunch(id, ids.size() + clients.size(), 1.0, null, env));
      onClose(client::destroy);
      clients.add(client);
      notes.merge(HistoryHeader.CLIENTS_NOTE, id, (others, added) -> others + "," + added);
    }
    if (!clients.isEmpty()) {
      notes.put(HistoryHeader.HTTP_NOTE, String.join(",", clientIds));
    }
    if (settings.tls()) {
      new RunCertificates(work).issue(ids.stream().map(network::httpPort).toList(), clientIds);
    }
    Duplicates duplicates = new Duplicates(env);
    onClose(duplicates::close);
    FaultRunner faults = new FaultRunner(members, clients, network, shims, duplicates, log);
    noteDrift(log, faults);
    notes.forEach((what, how) -> log.say("%s: %s", what, how));
    return faults;
  }

  private static List<String> ids(String prefix, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(number -> prefix + number).toList();
  }

  /** The members, then the remote clients. */
  List<ChaosNode> nodes() {
    return Stream.concat(members.stream(), clients.stream()).toList();
  }

  List<ChaosNode> members() {
    return Collections.unmodifiableList(members);
  }

  List<ChaosNode> clients() {
    return Collections.unmodifiableList(clients);
  }

  /** The id of a member that leads. */
  Optional<String> leader() {
    return members.stream().filter(ChaosNode::leads).map(ChaosNode::id).findFirst();
  }

  /** Describes the cluster's setup, for the history's header. */
  Map<String, String> notes() {
    return Collections.unmodifiableMap(notes);
  }

  /** Tears the cluster down. Returns once that is complete, even if another thread started it. */
  @Override
  public synchronized void close() {
    for (Runnable next = cleanUp.poll(); next != null; next = cleanUp.poll()) {
      next.run();
    }
  }

  /** Creates the directory for disk images, on tmpfs if possible; empty if no fault needs them. */
  private Optional<Path> images() throws IOException {
    if (!settings.kinds().contains(FaultKind.DISK) && !settings.kinds().contains(FaultKind.POWER)) {
      return Optional.empty();
    }
    Path images = Files.createDirectories(work.resolve("images"));
    try {
      Shell.run("mount", "-t", "tmpfs", "tmpfs", images.toString());
      onClose(() -> Shell.attempt("umount", "-l", images.toString()));
    } catch (IOException _) {
      // The images stay on the host's file system, where fsync is slower.
    }
    return Optional.of(images);
  }

  private Network network(List<String> ids, List<String> clientIds) throws IOException {
    if (settings.balancer()) {
      return LoopbackNetwork.open(ids, clientIds, true, "clients are behind a balancer");
    }
    try {
      return NamespaceNetwork.open(
          ProcessHandle.current().pid(),
          ids,
          clientIds,
          Duplicates.pods(settings.kinds()),
          this::topology,
          settings.folder().resolve("relays.log"));
    } catch (IOException e) {
      if (settings.network() != NetworkKind.LOCAL) {
        throw new IOException(
            "cannot build the network %s (%s); run as root on Linux, with iproute2 and iptables%s"
                .formatted(
                    settings.network().word(),
                    e.getMessage(),
                    settings.network() == NetworkKind.REGIONS
                        ? ", a C compiler and /dev/net/tun"
                        : ""),
            e);
      }
      return LoopbackNetwork.open(
          ids, clientIds, false, "network namespaces unavailable (" + e.getMessage() + ")");
    }
  }

  private Topology topology(Namespaces namespaces) throws IOException {
    return switch (settings.network()) {
      case LOCAL -> Topology.local(namespaces);
      case PODS -> PodTopology.create(namespaces, work);
      case REGIONS -> RegionTopology.create(namespaces, work, settings.seed());
    };
  }

  /** Assigns the clock rates to the members in an order that the seed determines. */
  private List<Double> rates() {
    List<Double> rates = new ArrayList<>();
    boolean drifts = settings.kinds().contains(FaultKind.DRIFT) && Shims.faketime().isPresent();
    for (int place = 0; place < settings.nodes(); place++) {
      rates.add(drifts ? RATES[place] : 1.0);
    }
    Collections.shuffle(rates, new Random(settings.seed()));
    return rates;
  }

  private void noteDrift(RunLog log, FaultRunner faults) {
    if (!settings.kinds().contains(FaultKind.DRIFT)) {
      return;
    }
    List<ChaosNode> drifting = members.stream().filter(node -> node.rate() != 1).toList();
    Map<String, String> parameters = new TreeMap<>();
    drifting.forEach(node -> parameters.put(node.id(), "x" + node.rate()));
    List<String> targets = drifting.stream().map(ChaosNode::id).toList();
    int id = faults.nextId();
    if (drifting.isEmpty()) {
      log.notInjected(id, FaultKind.DRIFT, targets, parameters, "libfaketime is not installed");
    } else {
      log.begins(id, FaultKind.DRIFT, targets, parameters, false, "libfaketime");
    }
  }

  private synchronized void onClose(Runnable action) {
    cleanUp.push(action);
  }
}
