package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.compare.Certificates;
import io.leasehold.bench.process.CpuLimit;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Processes;
import io.leasehold.harness.process.Program;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One sequence of scenarios on new JVMs. Prints a row per phase. Not thread-safe. */
final class FleetRun implements AutoCloseable {

  enum Scenario {
    REST,
    KILL,
    FREEZE,
    RESTART,
    NEWCOMERS,
    PAUSE
  }

  /** The options of {@link ManyClients} that apply to one run. */
  record Plan(
      List<Scenario> scenarios,
      int clients,
      int atOnce,
      int newcomers,
      boolean tls,
      @Nullable Path secrets,
      double memberCpu,
      Duration settle,
      Duration limit) {}

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String LOOPBACK = "127.0.0.1";
  private static final String PAUSE_PHASE = "pause all";
  private static final Duration FREEZE_TIME = FleetStore.TTL.plusSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Plan plan;
  private final Build build;
  private final Path folder;
  private final List<MemberProcess> members = new ArrayList<>();
  private final CpuAccounts cpu = new CpuAccounts();
  private final List<String> notes = new ArrayList<>();
  private final Processes processes = new Processes(LIMIT);
  private final List<CpuLimit> limits = new ArrayList<>();
  private @Nullable ChildProcess newcomers;
  private @Nullable MemberProcess killed;
  private long phaseStart = System.nanoTime();
  private long acceptedBefore;
  private long attemptedBefore;
  private boolean clean = true;

  FleetRun(Plan plan, Build build, Path folder) {
    this.plan = plan;
    this.build = build;
    this.folder = folder;
  }

  /** Returns whether no holder lost a lease and every client was served in time. */
  boolean run() throws IOException {
    startMembers();
    RestingCost empty =
        plan.scenarios.contains(Scenario.REST) ? RestingCost.measure(members) : null;
    System.out.println(
        "| Phase | Took, s | Clients that lost a lease | Least validity left, s | All served after, s | Connections opened | Attempts a second | Open at the end | CPU (JIT), s |");
    System.out.println("| --- | --: | --: | --: | --: | --: | --: | --- | --- |");
    var _ = cpu.take();
    phaseStart = System.nanoTime();
    acceptedBefore = TcpCounters.accepted();
    attemptedBefore = TcpCounters.attempted();
    try (ChildProcess holders = startClients("holders", LOOPBACK)) {
      holders.ask("connect " + plan.clients + " " + plan.atOnce);
      cpu.add("holders", holders.pid());
      boolean served = endPhase("connect", holders);
      for (Scenario scenario : plan.scenarios) {
        if (!served || !settle(holders)) {
          notes.add("Skipped the remaining scenarios, because some clients were not served.");
          break;
        }
        String phase =
            switch (scenario) {
              case REST -> rest(Objects.requireNonNull(empty));
              case KILL -> killLeader(holders);
              case FREEZE -> freezeLeader(holders);
              case RESTART -> restartEach(holders);
              case NEWCOMERS -> admitNewcomers(holders);
              case PAUSE -> pauseAll(holders);
            };
        served = endPhase(phase, holders);
      }
    } finally {
      notes.forEach(note -> System.out.printf("%n%s%n", note));
    }
    return clean;
  }

  private void startMembers() throws IOException {
    ClusterPlan cluster = ClusterPlan.ofThree(folder);
    Certificates certificates = plan.tls ? new Certificates(folder) : null;
    if (plan.secrets != null) {
      new Certificates(folder).copyFrom(plan.secrets);
    } else if (certificates != null) {
      certificates.createCa();
      certificates.issue(FleetStore.CLIENT_IDENTITY, "leasehold-client:" + MemberMain.CLUSTER);
      cluster
          .members()
          .forEach(member -> certificates.issue(member.id(), "leasehold:" + MemberMain.CLUSTER));
    }
    FleetStore.named(build.store()).orElseThrow().prepare(cluster, certificates);
    for (Member member : cluster.members()) {
      int clientPort = FreePorts.find(1).getFirst();
      List<?> arguments = List.of(Member.textOf(cluster.members()), folder, clientPort);
      Program program =
          build.program(MemberMain.class, member.id(), arguments, plan.tls ? folder : null);
      if (plan.memberCpu > 0) {
        limits.add(new CpuLimit(member.id(), plan.memberCpu));
        program.under(limits.getLast().prefix());
      }
      members.add(new MemberProcess(member.id(), clientPort, program, processes));
    }
    members.forEach(MemberProcess::launch);
    for (MemberProcess member : members) {
      awaitReady(member);
    }
  }

  private void awaitReady(MemberProcess member) throws IOException {
    member.process().askUntil("serves", "true", LIMIT);
    cpu.add(member.id(), member.pid());
  }

  private ChildProcess startClients(String name, String host) {
    String seeds =
        clientPorts().stream().map(port -> host + ":" + port).collect(Collectors.joining(","));
    return processes.start(
        name,
        build.program(ClientsMain.class, name, List.of(folder, seeds), plan.tls ? folder : null));
  }

  /** Waits until the clients have stopped adding standby connections. */
  private boolean settle(ChildProcess holders) throws IOException {
    restartKilled();
    long start = System.nanoTime();
    long grew = start;
    long most = 0;
    while (System.nanoTime() - grew < plan.settle.toNanos()
        && System.nanoTime() - start < plan.limit.toNanos()) {
      long open = TcpCounters.established(clientPorts()).stream().mapToLong(Long::longValue).sum();
      // Ignore growth beyond two connections per client, which comes from clients that switch
      // members and not from new standbys.
      if (open > most && most < 2L * plan.clients) {
        most = open;
        grew = System.nanoTime();
      }
      Patience.rest(Duration.ofSeconds(1));
    }
    return endPhase("settle", holders);
  }

  private String rest(RestingCost empty) throws IOException {
    notes.add(RestingCost.measure(members).compareWith(empty, plan.clients));
    return "rest";
  }

  /**
   * Kills the leader and leaves it down for a TTL, so that a lease survives only if another member
   * renews it.
   */
  private String killLeader(ChildProcess holders) throws IOException {
    MemberProcess leader = leader();
    cpu.remove(leader.id());
    leader.process().kill();
    killed = leader;
    markFault(holders);
    Patience.rest(FleetStore.TTL);
    return "kill " + leader.id();
  }

  private void restartKilled() throws IOException {
    if (killed != null) {
      restart(killed);
      killed = null;
    }
  }

  private String freezeLeader(ChildProcess holders) {
    MemberProcess leader = leader();
    leader.process().pause();
    markFault(holders);
    Patience.rest(FREEZE_TIME);
    leader.process().resume();
    Patience.rest(FleetStore.VALIDITY);
    return "freeze " + leader.id();
  }

  /** Pauses all members until every lease is lost, and times the recovery from their return. */
  private String pauseAll(ChildProcess holders) {
    members.forEach(member -> member.process().pause());
    Patience.rest(FREEZE_TIME);
    members.forEach(member -> member.process().resume());
    long start = System.nanoTime();
    markFault(holders);
    if (newcomers != null) {
      markFault(newcomers);
      int served = await(newcomers, "served", plan.newcomers);
      notes.add(
          "%s of %s newcomers held their leases %s s after the pause."
              .formatted(served, plan.newcomers, seconds(System.nanoTime() - start)));
    }
    return PAUSE_PHASE;
  }

  /** Stops each member as soon as the previous one is ready, then waits for late losses. */
  private String restartEach(ChildProcess holders) throws IOException {
    for (MemberProcess member : members) {
      cpu.remove(member.id());
      member.process().shutDown();
      markFault(holders);
      restart(member);
    }
    Patience.rest(FleetStore.VALIDITY);
    return "restart";
  }

  /**
   * Newcomers have their own JVM, so that their handshakes do not run on the holders' threads.
   * Loading TLS keys would stagger their connections, so the seed host name resolves only after all
   * of them have been created. They stay only if a pause follows.
   */
  private String admitNewcomers(ChildProcess holders) throws IOException {
    Path hosts = Files.writeString(folder.resolve(ClientsMain.HOSTS_FILE), "");
    stopNewcomers();
    ChildProcess started = startClients("newcomers", Certificates.ALIAS);
    newcomers = started;
    started.ask("create " + plan.newcomers);
    cpu.add("newcomers", started.pid());
    await(started, "created", plan.newcomers);
    endPhase("create newcomers", holders);
    Files.writeString(hosts, LOOPBACK + " " + Certificates.ALIAS);
    long start = System.nanoTime();
    started.ask("hold");
    int served = await(started, "served", plan.newcomers);
    String took = seconds(System.nanoTime() - start);
    Patience.rest(FleetStore.VALIDITY);
    notes.add(
        "%s of %s newcomers held their leases after %s s; %s lost one."
            .formatted(
                served,
                plan.newcomers,
                took,
                FleetMonitor.Report.decode(started.ask("report")).losers()));
    if (!plan.scenarios.contains(Scenario.PAUSE)) {
      stopNewcomers();
    }
    return "newcomers";
  }

  private void stopNewcomers() throws IOException {
    if (newcomers != null) {
      cpu.remove("newcomers");
      newcomers.close();
      newcomers = null;
    }
  }

  private void restart(MemberProcess member) throws IOException {
    member.launch();
    awaitReady(member);
  }

  /**
   * Sends the time of a fault to the holders' JVM. On Linux, {@link System#nanoTime} is comparable
   * across processes.
   */
  private static void markFault(ChildProcess holders) {
    holders.ask("fault " + System.nanoTime());
  }

  /**
   * Repeats a command until its count reaches {@code all} or time is up; returns the last count.
   */
  private int await(ChildProcess clients, String command, int all) {
    long start = System.nanoTime();
    while (true) {
      int count = Integer.parseInt(clients.ask(command));
      if (count == all || System.nanoTime() - start > plan.limit.toNanos()) {
        clean &= count == all;
        return count;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /** Waits for the holders, prints the phase's row, and returns whether all are served. */
  private boolean endPhase(String name, ChildProcess holders) throws IOException {
    int unserved = plan.clients - await(holders, "served", plan.clients);
    printRow(name, holders, unserved);
    return unserved == 0;
  }

  private void printRow(String name, ChildProcess holders, int unserved) throws IOException {
    FleetMonitor.Report report = FleetMonitor.Report.decode(holders.ask("report"));
    clean &= report.losers() == 0 || name.equals(PAUSE_PHASE);
    long now = System.nanoTime();
    long accepted = TcpCounters.accepted();
    long attempted = TcpCounters.attempted();
    String recovery = report.recoveryNanos() == 0 ? "" : seconds(report.recoveryNanos());
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %,d | %s | %s | %,d | %,.0f | %s | %s |%n",
        name,
        seconds(now - phaseStart),
        report.losers(),
        seconds(report.leastValidityNanos()),
        unserved > 0 ? unserved + " not served" : recovery,
        accepted - acceptedBefore,
        (attempted - attemptedBefore) * 1e9 / (now - phaseStart),
        TcpCounters.established(clientPorts()),
        cpu.take());
    phaseStart = now;
    acceptedBefore = accepted;
    attemptedBefore = attempted;
  }

  private List<Integer> clientPorts() {
    return members.stream().map(MemberProcess::clientPort).toList();
  }

  private MemberProcess leader() {
    return Patience.until(
        "a leader", plan.limit, () -> members.stream().filter(MemberProcess::leads).findFirst());
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f", nanos / 1e9);
  }

  @Override
  public void close() throws IOException {
    processes.close();
    for (CpuLimit limit : limits) {
      limit.close();
    }
  }
}
