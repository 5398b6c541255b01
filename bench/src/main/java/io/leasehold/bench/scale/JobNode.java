package io.leasehold.bench.scale;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import io.leasehold.harness.process.Patience;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A member or a client that runs jobs, and writes their ticks to a {@link TickJournal}. It stops
 * gracefully when standard input closes. Like {@link ScaleNode}, it also runs on the last release's
 * harness jar.
 */
final class JobNode {

  static final Duration PERIOD = Duration.ofSeconds(10);
  static final String JOURNAL = "ticks.txt";

  private static final Duration TTL = Duration.ofSeconds(20);

  private final LeaseProvider leases;
  private final String id;
  private final Path journal;
  private final Map<String, Singleton> jobs = new HashMap<>();

  private JobNode(LeaseProvider leases, String id, Path journal) {
    this.leases = leases;
    this.id = id;
    this.journal = journal;
  }

  /**
   * Arguments: the id, the parent of the data directories, and either {@code member MEMBERS
   * CLIENT_PORT} or {@code client SEEDS}.
   */
  public static void main(String[] args) throws IOException {
    String id = args[0];
    BenchLog.toFile(Path.of(args[1], id + ".log"));
    try (LeaseProvider leases =
        args[2].equals("member")
            ? RaftLeases.start(
                MemberConfig.of("jobs", id, Member.parseAll(args[3]), Path.of(args[1], id))
                    .withClientPort(Integer.parseInt(args[4])))
            : RemoteLeases.connect(RemoteLeasesConfig.of("jobs", args[3]))) {
      JobNode node = new JobNode(leases, id, Path.of(args[1], JOURNAL));
      Commands.serve(node::run);
      node.write("stop - 0");
    }
  }

  private boolean run(String[] words) {
    String name = words[1];
    return switch (words[0]) {
      case "start" ->
          start(
              name,
              Boolean.parseBoolean(words[2]),
              Duration.parse(words[3]),
              Duration.parse(words[4]));
      case "holds" -> job(name).fencingToken().isPresent();
      case "requeue" ->
          job(name).stepDown(Duration.ZERO).thenApply(_ -> true).toCompletableFuture().join();
      case "reads" ->
          leases
              .inspector()
              .find(name)
              .handle((_, failure) -> failure == null)
              .toCompletableFuture()
              .join();
      case "recorded" ->
          leases.inspector().findCheckpoint(name).toCompletableFuture().join().isPresent();
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    };
  }

  private Singleton job(String name) {
    return Objects.requireNonNull(jobs.get(name), name);
  }

  private boolean start(String name, boolean atLeastOnce, Duration offset, Duration runTime) {
    Singleton.Builder job =
        Singleton.builder(leases, LeaseSettings.of(name, id, TTL)).every(PERIOD, offset);
    if (atLeastOnce) {
      job.atLeastOnce();
    }
    jobs.computeIfAbsent(name, _ -> job.start(context -> runTick(name, runTime, context)));
    return true;
  }

  private void runTick(String name, Duration runTime, SingletonContext context) throws IOException {
    String tick = name + " " + context.tickTime().toEpochMilli();
    write("start " + tick);
    Patience.rest(runTime);
    write((context.checkAlive() ? "end " : "cancel ") + tick);
  }

  /** One append is atomic, so all processes share the file. */
  private void write(String event) throws IOException {
    Files.writeString(journal, id + " " + event + "\n", CREATE, APPEND);
  }
}
