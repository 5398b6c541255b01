package io.leasehold.bench.compare;

import io.leasehold.harness.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** The processes of one store. Confined to one thread. */
final class Cluster implements Subject, AutoCloseable {

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration HOLD_TIMEOUT = Duration.ofMinutes(30);

  /**
   * The parameters of a round.
   *
   * @param window the measured time, which follows a ramp-up of a quarter of its length
   * @param connections the number of clients that remote callers share
   * @param blocking whether each caller has a thread
   * @param held the number of other leases that the cluster holds throughout
   */
  record Load(Duration window, int connections, boolean blocking, int held) {}

  private final Candidate candidate;
  private final Load load;
  private final List<WorkerProcess> workers = new ArrayList<>();
  private final List<ProcessHandle> processes = new ArrayList<>();
  private final CpuTime.Meter cpu = new CpuTime.Meter();

  Cluster(Candidate candidate, Load load) {
    this.candidate = candidate;
    this.load = load;
  }

  /** Starts the processes and waits for a leader. The caller closes the cluster in any case. */
  void start(Path parent, List<Scenario> scenarios) throws IOException, InterruptedException {
    Store store = candidate.store();
    boolean remote = scenarios.stream().filter(this::supports).anyMatch(Scenario::isRemote);
    Path folder = Files.createDirectory(parent.resolve(name()));
    List<Integer> ports = FreePorts.find(Site.NODES);
    List<Integer> clientPorts = FreePorts.find(remote ? Site.NODES : 0);
    int count = store.isEmbedded() ? Site.NODES + (remote ? 1 : 0) : 1;
    for (int i = 0; i < count; i++) {
      workers.add(
          new WorkerProcess(candidate, new Site(store.name(), i, folder, ports, clientPorts)));
    }
    for (WorkerProcess worker : workers) {
      worker.receive(Boolean.class, START_TIMEOUT);
      worker.processes().forEach(processes::add);
    }
    leader(false);
    if (load.held > 0) {
      hold(workers.subList(0, store.isEmbedded() ? Site.NODES : 1));
    }
    for (ProcessHandle process : processes) {
      cpu.add(process.pid());
    }
  }

  /** Spreads the held leases, so that no holder's heap is much larger than the others'. */
  private void hold(List<WorkerProcess> holders) throws IOException, InterruptedException {
    for (int i = 0; i < holders.size(); i++) {
      holders.get(i).send(new Worker.Hold((load.held + i) / holders.size()));
    }
    for (WorkerProcess holder : holders) {
      holder.receive(Boolean.class, HOLD_TIMEOUT);
    }
  }

  @Override
  public String name() {
    return candidate.name();
  }

  @Override
  public boolean supports(Scenario scenario) {
    return candidate.store().supports(scenario);
  }

  @Override
  public Sample measure(Scenario scenario) throws IOException, InterruptedException {
    if (!processes.stream().allMatch(ProcessHandle::isAlive)) {
      throw new IOException("a process of the cluster exited");
    }
    int leader = leader(true);
    Map<WorkerProcess, List<Worker.CallerId>> callers = place(scenario, leader);
    for (var entry : callers.entrySet()) {
      entry.getKey().send(new Worker.Prepare(entry.getValue()));
      entry.getKey().receive(Boolean.class, TIMEOUT);
    }
    long window = load.window.toNanos();
    long start = System.nanoTime() + window / 4;
    for (var entry : callers.entrySet()) {
      entry.getKey().send(new Worker.Run(entry.getValue(), load.blocking, start, start + window));
    }
    CpuTime before = cpuAt(start);
    CpuTime used = cpuAt(start + window).minus(before);
    List<Tally> tallies = new ArrayList<>();
    for (WorkerProcess worker : callers.keySet()) {
      tallies.add(worker.receive(Tally.class, TIMEOUT));
    }
    Histogram acquires = new Histogram(3);
    tallies.forEach(tally -> acquires.add(tally.latencies()));
    return new Sample(
        tallies.stream().mapToLong(Tally::operations).sum() / 2.0,
        window / 1e9,
        used,
        acquires,
        tallies.stream().mapToLong(Tally::failures).sum(),
        tallies.stream().map(Tally::error).filter(error -> !error.isEmpty()).findFirst().orElse(""),
        leader(false) != leader);
  }

  /** Runs one caller on the current leader, and returns its {@link PacedCycles#run latencies}. */
  long[] runPaced(long start, Duration period, int cycles)
      throws IOException, InterruptedException {
    var placed = place(Scenario.FIRST_MINUTE, leader(false)).entrySet().iterator().next();
    WorkerProcess worker = placed.getKey();
    worker.send(new Worker.RunPaced(placed.getValue().getFirst(), start, period.toNanos(), cycles));
    return worker.receive(long[].class, period.multipliedBy(cycles).plus(TIMEOUT));
  }

  private Map<WorkerProcess, List<Worker.CallerId>> place(Scenario scenario, int leader) {
    Map<WorkerProcess, List<Worker.CallerId>> callers = new LinkedHashMap<>();
    for (int caller = 0; caller < scenario.callers; caller++) {
      int connection = scenario.connection(caller, leader, load.connections);
      boolean inMember = candidate.store().isEmbedded() && !scenario.isRemote();
      callers
          .computeIfAbsent(
              workers.get(inMember ? connection : workers.size() - 1), _ -> new ArrayList<>())
          .add(new Worker.CallerId(caller, connection));
    }
    return callers;
  }

  private int leader(boolean restore) throws IOException, InterruptedException {
    workers.getFirst().send(new Worker.FindLeader(restore));
    return workers.getFirst().receive(Integer.class, TIMEOUT);
  }

  private CpuTime cpuAt(long nanos) throws IOException {
    while (System.nanoTime() < nanos) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
    return cpu.read();
  }

  @Override
  public void close() {
    workers.forEach(worker -> worker.processes().forEach(processes::add));
    workers.stream().map(WorkerProcess::stop).toList().forEach(CompletableFuture::join);
    processes.forEach(ProcessHandle::destroyForcibly);
  }
}
