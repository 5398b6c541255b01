package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.check.history.HistoryWriter;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.HostPort;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code workload} command: one member or remote client, started and controlled by {@code
 * chaos}. Each line on standard input is a request, and each line on standard output that begins
 * with {@code @} is a response. Exits when standard input is closed.
 */
@Command(name = "workload", hidden = true, description = "Run one node of a chaos run.")
@SuppressWarnings("NullAway.Init") // picocli injects the annotated fields.
public final class WorkloadCommand implements Callable<Integer> {

  /** The exit code after a store failure, on which a supervisor would restart the node. */
  public static final int STORE_FAILED = 3;

  static final String CLUSTER = "chaos";

  private static final int HTTP_HOLDERS_MAX = 10;
  private static final String HEAP = "heap ";

  private static final String RESOLVE = "resolve ";
  private static final String SINGLETON = "singleton";
  private static final String RECLAIMED = "reclaimed";
  private static final int CLIENT_LEASES_MAX = 10_000;
  private static final Duration SAMPLE_PAUSE = Duration.ofMillis(4);

  @Option(names = "--id", required = true)
  private String id;

  @Option(names = "--run", required = true)
  private int run;

  @Option(names = "--position", required = true)
  private int position;

  /** For a remote client, the members with their client ports. */
  @Option(names = "--members", required = true)
  private String members;

  /** Absent for a remote client. */
  @Option(names = "--dir")
  private @Nullable Path folder;

  @Option(names = "--client-port")
  private int clientPort;

  @Option(names = "--http")
  private @Nullable String httpAddress;

  /** For a remote client, the members with their HTTP ports. */
  @Option(names = "--http-backends")
  private @Nullable String httpBackends;

  /** Absent in a run without TLS. */
  @Option(names = "--certificates")
  private @Nullable Path certificates;

  @Option(names = "--advertised")
  private @Nullable String advertised;

  @Option(names = "--discovery", arity = "1")
  private boolean discovery;

  @Option(names = "--history", required = true)
  private Path history;

  @Option(names = "--log-blocker", required = true)
  private Path logBlocker;

  @Option(names = "--guarded", required = true)
  private Path guarded;

  @Option(names = "--leases", required = true)
  private int leaseCount;

  @Option(names = "--ttl-millis", required = true)
  private long ttlMillis;

  @Option(names = "--think-millis")
  private long thinkMillis;

  @Option(names = "--target-latency-millis", required = true)
  private long targetLatencyMillis;

  @Option(names = "--snapshot-log-bytes")
  private long snapshotLogBytes;

  @Option(names = "--auto-replace-millis")
  private long autoReplaceMillis;

  @Option(names = "--seed", required = true)
  private long seed;

  private final PrintStream responses = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private final WorkTimer timer = new WorkTimer("workload");
  private long faultFreeSince = System.nanoTime();

  @Override
  public Integer call() throws IOException {
    BlockableConsole.install(logBlocker);
    responses.println("@hello " + ProcessHandle.current().pid() + " " + System.nanoTime());
    List<Member> all = Member.parseAll(members);
    HistoryWriter writer = HistoryWriter.fragment(history);
    Recorder recorder = new Recorder(writer, System::nanoTime, position * 1_000 + run);
    Role role = folder == null ? startClient(all) : startMember(all, folder, recorder);
    Work work = startWork(role.leases(), recorder);
    responses.println("@ready");
    serveRequests(role, work);
    return 0;
  }

  private Role startMember(List<Member> all, Path directory, Recorder recorder) throws IOException {
    MemberConfig config =
        MemberConfig.of(CLUSTER, id, all, directory).withSnapshotLogBytes(snapshotLogBytes);
    config =
        run == 1
            ? config.withBootstrap(LocalDate.now(ZoneOffset.UTC))
            : config.withBootstrap(false);
    config = tls().map(config::withTls).orElseGet(config::withInsecureNetwork);
    if (clientPort != 0) {
      config =
          config
              .withClientPort(clientPort)
              .withClientRevokers(Set.of("*"))
              .withClientMaxLeases(CLIENT_LEASES_MAX);
    }
    if (advertised != null) {
      config = config.withClientAdvertisedAddress(advertised);
    }
    if (autoReplaceMillis != 0) {
      config = config.withAutoReplaceAfter(Duration.ofMillis(autoReplaceMillis));
    }
    RaftLeases leases = RaftLeases.start(config);
    if (httpAddress != null) {
      Member self = Member.at(id, httpAddress);
      WorkloadHttp.serve(id, new HostPort(self.host(), self.port()), leases, tls());
    }
    return new MemberRole(
        id, leases, new ReplicaWatch(id, run, leases, recorder), timer, responses);
  }

  private Role startClient(List<Member> all) {
    String seeds = all.stream().map(Member::address).collect(Collectors.joining(","));
    RemoteLeasesConfig config = RemoteLeasesConfig.of(CLUSTER, seeds).withName(id);
    config = tls().map(config::withTls).orElseGet(config::withInsecureNetwork);
    return new ClientRole(
        RemoteLeases.connect(discovery ? config : config.withoutDiscovery()), timer);
  }

  private Optional<RunCertificates> certificates() {
    return Optional.ofNullable(certificates).map(RunCertificates::new);
  }

  /**
   * Returns this process' TLS files; empty for plaintext, which is safe on a run's private network.
   */
  private Optional<TlsFiles> tls() {
    return certificates().map(files -> files.filesOf(id));
  }

  private Work startWork(LeaseProvider leases, Recorder recorder) throws IOException {
    List<WorkClient> clients = new ArrayList<>();
    Mix mix = mix(seed);
    Throttle throttle =
        new Throttle(
            Duration.ofMillis(targetLatencyMillis), System::nanoTime, new SplittableRandom(~seed));
    Duration ttl = Duration.ofMillis(ttlMillis);
    RecordedLeases recorded = new RecordedLeases(id, run, leases, recorder);
    Sampler sampler = new Sampler(id, recorder);
    GuardedCounter counter = new GuardedCounter(guarded);
    List<String> names = IntStream.range(0, leaseCount).mapToObj("lease%02d"::formatted).toList();
    // Every other process releases, so that a run has both kinds of close.
    boolean releasesOnClose = (position + run) % 2 == 0;
    for (LeaseSettings contender : contenders(names, ttl)) {
      RecordedLease lease = recorded.lease(contender.withAcquireRetries(1));
      if (releasesOnClose) {
        lease.releaseOnClose();
      }
      sampler.add(lease.handle(), lease);
      boolean counts = Set.of(names.getFirst(), RECLAIMED).contains(contender.name());
      clients.add(new WorkClient(lease, recorder, timer, mix, throttle, counter, counts));
    }
    List<HttpHolder> httpHolders = new ArrayList<>();
    if (httpBackends != null) {
      LeaseEndpoint balancer =
          WorkloadHttp.connect(
              Member.parseAll(httpBackends), certificates().map(RunCertificates::caFile));
      var context =
          new HttpHolder.Context(id, run, ttl, balancer, recorder, timer, mix, throttle, counter);
      names.stream()
          .limit(HTTP_HOLDERS_MAX)
          .forEach(name -> httpHolders.add(new HttpHolder(name, context)));
    }
    LeaseSettings settings = LeaseSettings.of(SINGLETON, id, ttl);
    RecordedLease ofTask = recorded.lease(settings);
    sampler.add(ofTask.handle(), ofTask);
    SteppingTask task = new SteppingTask(ofTask.handle(), ttl, recorder, mix(~seed));
    SingletonWork singleton =
        new SingletonWork(recorded, settings, task, new SplittableRandom(seed), timer, mix);
    List<String> all = Stream.concat(names.stream(), Stream.of(SINGLETON)).toList();
    Operator operator = new Operator(id, run, all, leases.inspector(), recorder, timer, mix);
    SteadyWork steady = new SteadyWork(id, run, recorded, sampler, timer, throttle);
    new WorkTimer("sampler").repeat(SAMPLE_PAUSE, sampler::round);
    RecipeWork recipes = new RecipeWork(id, run, leases, ttl, recorder, mix(-seed * 31), throttle);
    Work work = new Work(clients, httpHolders, singleton, recipes, steady, operator, throttle);
    var _ = timer.schedule(Duration.ZERO, () -> work.start(timer));
    return work;
  }

  private Mix mix(long ownSeed) {
    return new Mix(ownSeed, Duration.ofMillis(thinkMillis));
  }

  private List<LeaseSettings> contenders(List<String> names, Duration ttl) {
    List<LeaseSettings> contenders = new ArrayList<>();
    for (String name : names) {
      // Use several owners per node, to test that owners on the same node also exclude each other.
      for (String owner : List.of("a", "b", "c")) {
        contenders.add(LeaseSettings.of(name, id + owner, ttl));
      }
    }
    // All processes share an owner, so newer sessions reclaim from older ones that still run.
    contenders.add(LeaseSettings.of(RECLAIMED, "shared", ttl).withReclaim(true));
    if (position == 1) {
      // One waiter suffices for reclaims to meet a queue; more would keep the lease to themselves.
      contenders.add(LeaseSettings.of(RECLAIMED, id + "a", ttl));
    }
    return contenders;
  }

  private void serveRequests(Role role, Work work) throws IOException {
    BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      switch (line) {
        case "clock" -> responses.println("@clock " + System.nanoTime());
        case "status" ->
            responses.println(
                "@status " + role.status() + (work.singleton().isRunning() ? " task" : " idle"));
        case "latency" ->
            responses.println(
                "@latency " + work.throttle().latency().map(Duration::toNanos).orElse(-1L));
        case "calm" -> {
          faultFreeSince = System.nanoTime();
          work.recipes().forgetGrants();
        }
        case "recipes" -> responses.println("@recipes " + work.recoveredLoad(faultFreeSince));
        case "drain" -> {
          var _ = timer.schedule(Duration.ZERO, work::stop);
        }
        case "close" -> {
          role.leases().close();
          responses.println("@closed");
          return;
        }
        default -> {
          if (line.startsWith(HEAP)) {
            exhaustHeap(Duration.ofMillis(Long.parseLong(line.substring(HEAP.length()))), work);
          } else if (line.startsWith(RESOLVE)) {
            InetAddress address = InetAddress.getByName(line.substring(RESOLVE.length()));
            responses.println("@resolve " + address.getHostAddress());
          } else if (!role.execute(line)) {
            responses.println("@what? " + line);
          }
        }
      }
    }
    // The harness has exited, so there is no need to release the leases.
    Runtime.getRuntime().halt(0);
  }

  private static void exhaustHeap(Duration length, Work work) {
    HeapExhaustion.run(length);
    work.recipes().cancelAcquires();
  }

  /** This node's workloads. Confined to the workload's timer. */
  private record Work(
      List<WorkClient> clients,
      List<HttpHolder> httpHolders,
      SingletonWork singleton,
      RecipeWork recipes,
      SteadyWork steady,
      Operator operator,
      Throttle throttle) {

    void start(WorkTimer timer) {
      operator.start();
      clients.forEach(WorkClient::start);
      httpHolders.forEach(HttpHolder::start);
      throttle.schedule(timer, Duration.ZERO, () -> startUnlessClosed(singleton::start));
      throttle.schedule(timer, Duration.ZERO, () -> startUnlessClosed(recipes::start));
      steady.start();
    }

    private static void startUnlessClosed(Runnable start) {
      try {
        start.run();
      } catch (IllegalStateException _) {
        // A graceful restart has closed the provider meanwhile. Rules L4 and L5 report other
        // causes.
      }
    }

    /**
     * Returns the number of partitions that this process runs, or -1 until its recipes and one of
     * its HTTP holders, if any, have recovered. Thread-safe.
     */
    int recoveredLoad(long since) {
      boolean http =
          httpHolders.isEmpty()
              || httpHolders.stream().anyMatch(holder -> holder.hasCycledSince(since));
      return http ? recipes.recoveredLoad() : -1;
    }

    void stop() {
      operator.stop();
      clients.forEach(WorkClient::stop);
      httpHolders.forEach(HttpHolder::stop);
      singleton.stop();
      recipes.stop();
      steady.stop();
    }
  }
}
