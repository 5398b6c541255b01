package io.leasehold.bench.scale;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.TimedLease;
import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import io.leasehold.store.TableDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A member, or a group of remote clients, that serves commands until standard input closes. It uses
 * only {@link BenchLog}, {@link Commands} and released API, so it also runs on the last release's
 * harness jar.
 */
final class ScaleNode {

  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
  private static final int ACQUIRES_IN_FLIGHT = 500;
  private static final long CYCLE_PAUSE_NANOS = Duration.ofMillis(5).toNanos();

  private final List<LeaseProvider> providers;
  private final LeaseProvider leases;
  private final String id;
  private final List<Lease> held = new ArrayList<>();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong losses = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private CompletableFuture<?> load = CompletableFuture.completedFuture(true);
  private volatile boolean loading;

  private ScaleNode(List<LeaseProvider> providers, String id) {
    this.providers = providers;
    this.leases = providers.getFirst();
    this.id = id;
  }

  /**
   * Arguments: the id, the parent of the data directories, and either {@code member MEMBERS
   * CLIENT_PORT} (0 for none) or {@code clients SEEDS COUNT}.
   */
  public static void main(String[] args) throws IOException {
    String id = args[0];
    BenchLog.toFile(Path.of(args[1], id + ".log"));
    int number = Integer.parseInt(args[4]);
    List<LeaseProvider> providers =
        args[2].equals("member")
            ? List.of(startMember(id, args[3], Path.of(args[1], id), number))
            : connectClients(args[3], number);
    try {
      ScaleNode node = new ScaleNode(providers, id);
      Commands.serve(node::run);
    } finally {
      providers.forEach(LeaseProvider::close);
    }
  }

  private static LeaseProvider startMember(String id, String members, Path directory, int port) {
    MemberConfig config =
        MemberConfig.of("scale", id, Member.parseAll(members), directory)
            .withRequestTimeout(REQUEST_TIMEOUT);
    return RaftLeases.start(port == 0 ? config : config.withClientPort(port));
  }

  private static List<LeaseProvider> connectClients(String seeds, int count) {
    List<LeaseProvider> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      clients.add(
          RemoteLeases.connect(
              RemoteLeasesConfig.of("scale", seeds).withRequestTimeout(REQUEST_TIMEOUT)));
    }
    return clients;
  }

  private RaftLeases member() {
    return (RaftLeases) leases;
  }

  private Object run(String[] words) {
    return switch (words[0]) {
      case "find" -> outcome(leases.inspector().find(words[1]).thenApply(Optional::isPresent));
      case "lead" -> outcome(member().admin().transferLeadership(id));
      case "hold" -> hold(Integer.parseInt(words[1]), Duration.parse(words[2]));
      case "alive" -> held.stream().filter(Lease::checkAlive).count();
      case "add" ->
          join(
              member()
                  .admin()
                  .addMember(Member.parseAll(words[1]).getFirst())
                  .handle((_, failure) -> failure == null ? "true" : failure.toString()));
      case "load" -> startLoad(Duration.parse(words[1]), Integer.parseInt(words[2]));
      case "stop" -> stopLoad();
      case "save" -> save(words[1]);
      case "checkpoints" ->
          join(leases.inspector().listCheckpoints("", "", LeaseInspector.CHECKPOINT_PAGE_SIZE_MAX))
              .stream()
              .map(SavedCheckpoint::text)
              .toList();
      case "applied" -> member().status().appliedIndex();
      case "digest" -> digest(Long.parseLong(words[1]));
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    };
  }

  static String leaseName(String node, int number) {
    return node + "/shard-" + number;
  }

  /** Spreads the leases over the providers. */
  private long hold(int count, Duration ttl) {
    List<CompletionStage<Boolean>> pending = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Lease lease =
          providers.get(i % providers.size()).lease(LeaseSettings.of(leaseName(id, i), id, ttl));
      lease.releaseOnClose();
      held.add(lease);
      pending.add(lease.acquire());
      if (pending.size() == ACQUIRES_IN_FLIGHT || i == count - 1) {
        pending.forEach(ScaleNode::join);
        pending.clear();
      }
    }
    return held.stream().filter(Lease::checkAlive).count();
  }

  /** Holds one lease per provider, and acquires and releases others in a loop. */
  private boolean startLoad(Duration ttl, int timedLeases) {
    List<Lease> kept = new ArrayList<>();
    for (LeaseProvider provider : providers) {
      kept.add(provider.lease(LeaseSettings.of("kept-" + id + "-" + kept.size(), id, ttl)));
    }
    kept.forEach(Lease::releaseOnClose);
    Lease cycled = leases.lease(LeaseSettings.of("cycled-" + id, id, ttl));
    cycled.releaseOnClose();
    boolean acquired = kept.stream().allMatch(lease -> join(lease.acquire(ttl.multipliedBy(2))));
    loading = true;
    load =
        CompletableFuture.runAsync(() -> {
          while (loading) {
            measure(cycled::acquire);
            measure(cycled::release);
            cycleTimedLeases(timedLeases);
            LockSupport.parkNanos(CYCLE_PAUSE_NANOS);
          }
          losses.set(kept.stream().filter(lease -> !lease.checkAlive()).count());
          kept.forEach(lease -> measure(lease::release));
        });
    return acquired;
  }

  /** Acquires and releases the leases concurrently, so that they can share log entries. */
  private void cycleTimedLeases(int count) {
    List<CompletionStage<Boolean>> cycles = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      TimedLease lease = leases.timedLease("timed-" + id + "-" + i, id).orElseThrow();
      cycles.add(
          lease
              .acquire(REQUEST_TIMEOUT)
              .thenCompose(acquired -> lease.release().thenApply(_ -> acquired)));
    }
    cycles.forEach(cycle -> measure(() -> cycle));
  }

  private void measure(Supplier<CompletionStage<?>> request) {
    long start = System.nanoTime();
    try {
      if (join(request.get()) instanceof Boolean acquired && !acquired) {
        failures.incrementAndGet();
      }
    } catch (CompletionException _) {
      failures.incrementAndGet();
    }
    requests.incrementAndGet();
    slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
  }

  private String stopLoad() {
    loading = false;
    load.join();
    return requests.getAndSet(0)
        + " "
        + failures.getAndSet(0)
        + " "
        + losses.get()
        + " "
        + slowestNanos.getAndSet(0);
  }

  /** Saves a checkpoint whose text is its name, in a single attempt. */
  private boolean save(String name) {
    Lease lease = leases.lease(LeaseSettings.of(name, id, REQUEST_TIMEOUT));
    join(lease.acquire(REQUEST_TIMEOUT));
    lease.checkpoint(lease.fencingToken().orElseThrow()).save(name);
    return join(lease.release().thenApply(_ -> true));
  }

  private String digest(long index) {
    TableDigest digest = join(member().admin().digestAt(id, index));
    return digest.index() + " " + digest.sha256();
  }

  /**
   * Returns "failed" instead of throwing, so that the parent can retry: a restarted node fails
   * requests until it catches up.
   */
  private static String outcome(CompletionStage<Boolean> stage) {
    return join(stage.handle((value, failure) -> failure == null ? value.toString() : "failed"));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
