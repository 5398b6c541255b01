package io.leasehold.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.leasehold.LeaseProvider;
import io.leasehold.pekko.LeaseholdSetup;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.cluster.singleton.ClusterSingletonManagerSettings;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/**
 * One node of a {@link PekkoCluster}, set up as the manual says and with all default timeouts. Each
 * running actor locks one byte of a shared file, so a second instance is noticed in any process.
 */
final class PekkoNodeMain {

  static final int PORT = 17_355;
  static final int TYPES = 3;
  static final String LOCKS = "locks";
  static final String RAN_TWICE = "ran-twice";

  private static final int SHARDS = 1_000;
  private static final int RAFT_PORT = 7_100;
  private static final int CLIENT_PORT = 7_200;
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String CONFIG =
      """
      pekko.actor.provider = cluster
      pekko.remote.artery.canonical.hostname = "%s"
      pekko.cluster {
        singleton.use-lease = leasehold.pekko
        sharding.use-lease = leasehold.pekko
        downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
        split-brain-resolver {
          active-strategy = lease-majority
          lease-majority.lease-implementation = leasehold.pekko
        }
      }
      """;

  private final Path directory;
  private final FileChannel locks;
  private final int entities;
  private final ActorSystem system;
  private final List<ActorRef> regions = new ArrayList<>();

  private PekkoNodeMain(Path directory, int entities, ActorSystem system) throws IOException {
    this.directory = directory;
    this.entities = entities;
    this.system = system;
    this.locks = FileChannel.open(directory.resolve(LOCKS), StandardOpenOption.WRITE);
  }

  /** Takes the directory, the layout, the entities per type, its own address and all addresses. */
  public static void main(String[] args) throws IOException {
    PrintStream responses = System.out;
    System.setOut(System.err);
    responses.println("@hello " + ProcessHandle.current().pid() + " 0");
    Path directory = Path.of(args[0]);
    String self = args[3];
    List<String> hosts = List.of(args).subList(4, args.length);
    LeaseProvider leases = args[1].equals("embedded") ? embed(directory, self, hosts) : connect();
    Config config = ConfigFactory.load(ConfigFactory.parseString(CONFIG.formatted(self)));
    ActorSystem system =
        ActorSystem.create("shop", BootstrapSetup.create(config).and(LeaseholdSetup.of(leases)));
    system.registerOnTermination(leases::close);
    var _ = system.getWhenTerminated().thenRun(() -> new Thread(() -> System.exit(0)).start());
    PekkoNodeMain node = new PekkoNodeMain(directory, Integer.parseInt(args[2]), system);
    node.startActors();
    Cluster cluster = Cluster.get(system);
    cluster.joinSeedNodes(
        hosts.stream()
            .filter(host -> !host.equals(self))
            .map(host -> new Address("pekko", "shop", host, PORT))
            .toList());
    responses.println("@ready");
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      switch (line) {
        case "found" -> cluster.join(cluster.selfAddress());
        case "members" -> responses.println("@members " + cluster.state().members().size());
        default -> responses.println("@probe " + node.probe());
      }
    }
    Runtime.getRuntime().halt(1); // The test has ended.
  }

  private static LeaseProvider embed(Path directory, String self, List<String> hosts) {
    List<Member> members =
        hosts.stream().map(host -> new Member(idOf(host), host, RAFT_PORT)).toList();
    return RaftLeases.start(
        MemberConfig.of("shop", idOf(self), members, directory.resolve(idOf(self)))
            .withInsecureNetwork()
            .withBootstrap(LocalDate.now(ZoneOffset.UTC)));
  }

  private static String idOf(String host) {
    return "n" + host.substring(host.lastIndexOf('.') + 1);
  }

  private static LeaseProvider connect() {
    return RemoteLeases.connect(
        RemoteLeasesConfig.of("shop", Namespaces.HUB_ADDRESS + ":" + CLIENT_PORT)
            .withInsecureNetwork());
  }

  /** The three members that remote clients use. Takes the directory. */
  static final class Store {

    private Store() {}

    public static void main(String[] args) throws IOException {
      List<Member> members =
          IntStream.range(0, 3)
              .mapToObj(i -> new Member("m" + i, Namespaces.HUB_ADDRESS, RAFT_PORT + i))
              .toList();
      for (int i = 0; i < members.size(); i++) {
        String id = members.get(i).id();
        var _ =
            RaftLeases.start(
                MemberConfig.of("shop", id, members, Path.of(args[0], id))
                    .withInsecureNetwork()
                    .withBootstrap(LocalDate.now(ZoneOffset.UTC))
                    .withClientPort(CLIENT_PORT + i));
      }
      System.out.println("@ready");
      var _ = System.in.readAllBytes();
      Runtime.getRuntime().halt(1);
    }
  }

  private void startActors() {
    system.actorOf(
        ClusterSingletonManager.props(
            Props.create(Guarded.class, () -> new Guarded(0)),
            PoisonPill.getInstance(),
            ClusterSingletonManagerSettings.create(system)),
        "orders");
    for (int type = 0; type < TYPES; type++) {
      int first = 1 + type * entities;
      regions.add(
          ClusterSharding.get(system)
              .start(
                  "type" + type,
                  Props.create(Guarded.class, () -> new Guarded(first)),
                  ClusterShardingSettings.create(system),
                  new ByNumber()));
    }
    // Keeps asking, because an entity starts only when it gets a message.
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                ASK_TIMEOUT,
                ASK_TIMEOUT.multipliedBy(2),
                () -> {
                  var unusedCount = askEntities();
                },
                system.dispatcher());
  }

  /**
   * Returns the numbers of members that are up, of entities that respond, and of singletons here.
   */
  private String probe() {
    CompletableFuture<Long> responding = askEntities();
    CompletableFuture<Long> singleton =
        count(
            Stream.of(
                Patterns.ask(
                    system.actorSelection("/user/orders/singleton"), "0", Duration.ofSeconds(1))));
    int up = 0;
    for (var member : Cluster.get(system).state().getMembers()) {
      up += member.status().equals(MemberStatus.up()) ? 1 : 0;
    }
    return up + " " + responding.join() + " " + singleton.join();
  }

  private CompletableFuture<Long> askEntities() {
    return count(
        regions.stream()
            .flatMap(region ->
                IntStream.range(0, entities)
                    .mapToObj(id -> Patterns.ask(region, String.valueOf(id), ASK_TIMEOUT))));
  }

  private static CompletableFuture<Long> count(Stream<CompletionStage<Object>> asks) {
    return asks.map(ask -> ask.handle((_, failure) -> failure == null ? 1L : 0L))
        .reduce(CompletableFuture.completedFuture(0L), (a, b) -> a.thenCombine(b, Long::sum))
        .toCompletableFuture();
  }

  private static final class ByNumber implements ShardRegion.MessageExtractor {
    @Override
    public String entityId(Object message) {
      return (String) message;
    }

    @Override
    public Object entityMessage(Object message) {
      return message;
    }

    @Override
    public String shardId(Object message) {
      return String.valueOf(Integer.parseInt((String) message) % SHARDS);
    }
  }

  private final class Guarded extends AbstractActor {
    private final int first;
    private @Nullable FileLock lock;

    Guarded(int first) {
      this.first = first;
    }

    @Override
    public void preStart() throws IOException {
      int number = first == 0 ? 0 : first + Integer.parseInt(getSelf().path().name());
      try {
        lock = locks.tryLock(number, 1, false);
      } catch (OverlappingFileLockException inThisProcess) {
        lock = null;
      }
      if (lock == null) {
        Files.writeString(directory.resolve(RAN_TWICE), getSelf().path().toString());
      }
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(_ -> getSender().tell("here", getSelf())).build();
    }

    @Override
    public void postStop() throws IOException {
      if (lock != null) {
        lock.release();
      }
    }
  }
}
