package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryWriter;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * A member whose partitions each run a {@link CheckpointCounter}. It responds to the requests of
 * its test in order. The arguments are its id, its run, the members, its data directory and the
 * file for its history.
 */
public final class CountingMemberMain {

  public static final int PARTITIONS = 100;
  public static final Duration TTL = Duration.ofSeconds(8);

  private static final Duration SAVE_PAUSE = Duration.ofMillis(100);

  private final String id;
  private final int run;
  private final Recorder recorder;
  private final WorkTimer timer = new WorkTimer("counters");
  private final AtomicInteger running = new AtomicInteger();

  private CountingMemberMain(String id, int run, Path history) throws IOException {
    this.id = id;
    this.run = run;
    this.recorder = new Recorder(HistoryWriter.fragment(history), System::nanoTime, 0);
  }

  /** Runs until standard input is closed. */
  public static void main(String[] arguments) throws IOException {
    System.out.println("@hello " + ProcessHandle.current().pid() + " " + System.nanoTime());
    var member =
        new CountingMemberMain(arguments[0], Integer.parseInt(arguments[1]), Path.of(arguments[4]));
    RaftLeases leases =
        RaftLeases.start(
            MemberConfig.of(
                "counters", member.id, Member.parseAll(arguments[2]), Path.of(arguments[3])));
    var _ =
        Partitions.builder(leases, LeaseSettings.of("feed", member.id, TTL), PARTITIONS)
            .startAsync(member::count);
    var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      String response =
          member
              .execute(leases, line)
              .handle((result, failure) -> failure == null ? "ok " + result : "failed " + failure)
              .toCompletableFuture()
              .join();
      System.out.println("@" + line + " " + response.replace('\n', ' '));
    }
    Runtime.getRuntime().halt(0);
  }

  private CompletionStage<?> count(PartitionContext context) {
    Handle handle = new Handle(id, run, id, "feed/" + context.partition());
    new CheckpointCounter(
            handle,
            context.fencingToken(),
            context.checkpoint(),
            context::checkAlive,
            SAVE_PAUSE,
            recorder,
            timer)
        .start();
    running.incrementAndGet();
    CompletableFuture<Integer> stopped = new CompletableFuture<>();
    context.onCancel(() -> stopped.complete(running.decrementAndGet()));
    return stopped;
  }

  private CompletionStage<?> execute(RaftLeases leases, String request) {
    return switch (request) {
      case "running" -> CompletableFuture.completedFuture(running.get());
      case "lead" -> leases.admin().transferLeadership(id);
      case "snapshot" -> leases.admin().snapshot(id);
      case "counts" ->
          leases
              .inspector()
              .listCheckpoints("", "", PARTITIONS + 1)
              .thenApply(
                  all -> all.stream().map(SavedCheckpoint::text).collect(Collectors.joining(",")));
      default -> throw new IllegalArgumentException("unknown request: " + request);
    };
  }
}
