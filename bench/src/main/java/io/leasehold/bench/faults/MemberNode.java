package io.leasehold.bench.faults;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import io.leasehold.bench.process.Memory;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** An embedded member with default settings. */
final class MemberNode implements NodeCommands.Store {

  private static final Duration LONG_TTL = Duration.ofHours(1);
  private static final int IN_FLIGHT = 500;

  private final RaftLeases leases;
  private final String id;
  private final InstanceFaults faults = new InstanceFaults();
  private final NodeCommands common = new NodeCommands(this);

  private MemberNode(RaftLeases leases, String id) {
    this.leases = leases;
    this.id = id;
  }

  /** Arguments: node id, members, and the parent of the data directories. */
  public static void main(String[] args) throws IOException {
    Commands.haltWithParent();
    String id = args[0];
    BenchLog.toFile(Path.of(args[2], id + ".log"));
    MemberConfig config =
        MemberConfig.of("faults", id, Member.parseAll(args[1]), Path.of(args[2], id));
    RaftLeases leases =
        RaftLeases.start(config.withInsecureNetwork().withBootstrap(LocalDate.now(ZoneOffset.UTC)));
    Runtime.getRuntime().addShutdownHook(new Thread(leases::close));
    Commands.serve(new MemberNode(leases, id)::run);
    Runtime.getRuntime().halt(0);
  }

  private long run(String[] words) {
    return switch (words[0]) {
      case "lead" -> join(leases.admin().transferLeadership(id).exceptionally(_ -> false)) ? 1 : 0;
      case "tolerance" ->
          join(
              leases
                  .admin()
                  .status()
                  .thenApply(status -> status.failureTolerance())
                  .exceptionally(_ -> -1));
      case "snapshot" -> join(leases.admin().snapshot(id));
      case "checkpoints" -> saveCheckpoints(Integer.parseInt(words[1]));
      case "heap" -> Memory.liveHeap();
      case "timed" -> acquireTimed(Duration.parse(words[1]));
      case "console" -> faults.addConsole(words[1]);
      case "block-console" -> faults.blockConsole(Duration.parse(words[1]));
      case "spin" -> faults.spin(Integer.parseInt(words[1]), Duration.parse(words[2]));
      case "flood" -> flood(Integer.parseInt(words[1]), Duration.parse(words[2]));
      default -> common.run(words);
    };
  }

  @Override
  public boolean leads() {
    return leases.status().leader().equals(Optional.of(id));
  }

  @Override
  public long term() {
    return leases.status().term();
  }

  private Lease lease(String name, Duration ttl) {
    Lease lease = leases.lease(LeaseSettings.of(name, id, ttl));
    lease.releaseOnClose();
    return lease;
  }

  @Override
  public CompletionStage<Boolean> acquire(String name) {
    Lease lease = lease(name, LONG_TTL);
    return lease
        .acquire()
        .thenApply(granted -> {
          var _ = lease.release();
          return granted;
        });
  }

  @Override
  public CompletionStage<BooleanSupplier> hold(String name, Duration ttl) {
    Lease lease = lease(name, ttl);
    return lease.acquire().thenAccept(MemberNode::requireGranted).thenApply(_ -> lease::checkAlive);
  }

  private long acquireTimed(Duration duration) {
    return join(
            leases
                .timedLease(common.newName(), id)
                .orElseThrow()
                .acquire(duration)
                .exceptionally(_ -> false))
        ? 1
        : 0;
  }

  /** Starts callers that acquire and release without a pause. */
  private long flood(int callers, Duration duration) {
    long endNanos = System.nanoTime() + duration.toNanos();
    for (int i = 0; i < callers; i++) {
      cycleUntil(endNanos);
    }
    return callers;
  }

  private void cycleUntil(long endNanos) {
    if (System.nanoTime() - endNanos < 0) {
      var _ = acquire(common.newName()).whenCompleteAsync((_, _) -> cycleUntil(endNanos));
    }
  }

  /** Leaves a checkpoint of 100 random characters under each of this many new names. */
  private long saveCheckpoints(int count) {
    Random random = new Random(leases.status().appliedIndex());
    byte[] bytes = new byte[75];
    List<CompletionStage<Void>> pending = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      random.nextBytes(bytes);
      String text = Base64.getEncoder().encodeToString(bytes);
      Lease lease = lease(common.newName(), LONG_TTL);
      pending.add(
          lease
              .acquire()
              .thenCompose(
                  _ -> lease.checkpoint(lease.fencingToken().orElseThrow()).saveAsync(text))
              .thenCompose(_ -> lease.release()));
      if (pending.size() == IN_FLIGHT || i == count) {
        pending.forEach(MemberNode::join);
        pending.clear();
      }
    }
    return count;
  }

  private static void requireGranted(boolean granted) {
    if (!granted) {
      throw new IllegalStateException("A free lease was not granted");
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
