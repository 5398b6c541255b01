package io.leasehold.bench.waits;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import io.leasehold.bench.process.ReleaseOnClose;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A node process that answers each line of standard input with a number. It is a single class and
 * uses only {@link Commands}, {@link ReleaseOnClose} and released API, so it also runs on an
 * earlier release's harness jar.
 */
final class WaitsNode {

  private static final Duration TTL = Duration.ofHours(1);
  private static final int IN_FLIGHT = 500;

  private final RaftLeases leases;
  private final String id;
  private final List<Lease> held = new ArrayList<>();
  private final long pid = ProcessHandle.current().pid();
  private long names;

  private WaitsNode(RaftLeases leases, String id) {
    this.leases = leases;
    this.id = id;
  }

  /** Arguments: node id, members, and the parent of the data directories. */
  public static void main(String[] args) throws IOException {
    String id = args[0];
    BenchLog.toFile(Path.of(args[2], id + ".log"));
    MemberConfig config =
        MemberConfig.of("waits", id, Member.parseAll(args[1]), Path.of(args[2], id))
            .withRequestTimeout(Duration.ofMinutes(1));
    try (RaftLeases leases = RaftLeases.start(config)) {
      Commands.serve(new WaitsNode(leases, id)::run);
    }
  }

  private long run(String[] words) {
    return switch (words[0]) {
      case "leads" -> leases.status().leader().equals(Optional.of(id)) ? 1 : 0;
      case "acquire" -> acquire();
      case "timed" -> timedAcquire();
      case "find" -> nanos(() -> require(find("free").thenApply(found -> !found)));
      case "health" -> nanos(() -> require(leases.health().thenApply(NodeHealth::serves)));
      case "watch" -> watch();
      case "warm" -> nanos(() -> warmUp(Integer.parseInt(words[1])));
      case "lock" -> nanos(() -> lock(Integer.parseInt(words[1])));
      case "hold" -> nanos(() -> hold(Integer.parseInt(words[1])));
      case "held" -> join(find("shard-" + words[1])) ? 1 : 0;
      case "heap" -> liveHeap();
      case "close" -> nanos(leases::close);
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    };
  }

  private CompletionStage<Boolean> find(String name) {
    return leases.inspector().find(name).thenApply(Optional::isPresent);
  }

  private String newName() {
    return pid + "-" + names++;
  }

  private Lease lease(String name) {
    return leases.lease(LeaseSettings.of(name, id, TTL));
  }

  private long acquire() {
    Lease lease = lease(newName());
    long nanos = nanos(() -> require(lease.acquire()));
    join(lease.release());
    return nanos;
  }

  private long timedAcquire() {
    TimedLease lease = leases.timedLease(newName(), id).orElseThrow();
    long nanos = nanos(() -> require(lease.acquire(TTL)));
    join(lease.release());
    return nanos;
  }

  /** Times a release until this node's replica reports it to a watch. */
  private long watch() {
    String name = newName();
    Lease lease = lease(name);
    require(lease.acquire());
    CompletableFuture<LeaseEvent> initial = new CompletableFuture<>();
    CompletableFuture<LeaseEvent> next = new CompletableFuture<>();
    var watch =
        leases
            .inspector()
            .watch(name, event -> (initial.isDone() ? next : initial).complete(event));
    join(initial);
    long nanos = nanos(() -> join(lease.release().thenCompose(released -> next)));
    watch.close();
    return nanos;
  }

  /**
   * Runs reads and acquires. Does not await the reads, each of which would wait for a heartbeat on
   * an older build.
   */
  private void warmUp(int cycles) {
    for (int i = 0; i < cycles; i++) {
      var unused = i % 2 == 0 ? find("free") : leases.health();
      acquire();
    }
  }

  private void lock(int count) {
    for (int i = 0; i < count; i++) {
      acquire();
    }
  }

  private void hold(int count) {
    List<CompletionStage<Boolean>> pending = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      Lease lease = lease("shard-" + held.size());
      held.add(ReleaseOnClose.mark(lease));
      pending.add(lease.acquire());
      if (pending.size() == IN_FLIGHT || i == count) {
        pending.forEach(WaitsNode::require);
        pending.clear();
      }
    }
  }

  private long liveHeap() {
    // Read first, so that the replica has caught up before the heap is measured.
    join(find("free"));
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static long nanos(Runnable action) {
    long start = System.nanoTime();
    action.run();
    return System.nanoTime() - start;
  }

  private static void require(CompletionStage<Boolean> success) {
    if (!join(success)) {
      throw new IllegalStateException("A measured call did not succeed");
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }
}
