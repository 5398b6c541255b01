package io.leasehold.bench.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Jvm;
import io.leasehold.harness.process.Patience;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.partition.PartitionContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The workers of one group of partitions, and the changes to its membership. Not thread-safe. */
final class WorkerGroup implements AutoCloseable {

  /** Partition moves within this time after the group is balanced count towards the same change. */
  private static final Duration AFTERMATH = Duration.ofMillis(500);

  private final String seeds;
  private final int partitions;
  private final TaskLog log;

  /** The workers in this JVM, oldest first. */
  private final Map<String, PartitionWorker> workers = new LinkedHashMap<>();

  /** The workers when the group was last balanced, including any in another process. */
  private List<String> balanced = List.of();

  private int joined;
  private double lostByLeavers;

  /** The task starts that a membership change caused, and the fewest partition moves it needs. */
  record Change(TaskLog.Period period, int minimum) {}

  WorkerGroup(String seeds, int partitions) {
    this.seeds = seeds;
    this.partitions = partitions;
    this.log = new TaskLog(partitions, System::nanoTime);
  }

  List<String> names() {
    return List.copyOf(workers.keySet());
  }

  /**
   * Connects workers one by one, then starts them together and waits until the group is balanced.
   * The clients of one JVM share their I/O threads, which simultaneous handshakes would overload.
   *
   * @return the time from the start until the group is balanced
   */
  Duration add(int count) {
    Map<String, PartitionWorker> added = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      String name = "worker-" + joined++;
      PartitionWorker worker = new PartitionWorker(seeds, name);
      workers.put(name, worker);
      added.put(name, worker);
      worker.awaitConnection();
    }
    long start = System.nanoTime();
    added.forEach((name, worker) -> worker.start(partitions, context -> run(name, context)));
    awaitBalance(names());
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Waits until every worker knows an owner for every partition, and returns the time taken. */
  Duration awaitOwners() {
    long start = System.nanoTime();
    workers.forEach(
        (name, worker) ->
            Patience.until(
                name + " knows all owners",
                MemberProcess.LIMIT,
                () -> Optional.of(worker).filter(PartitionWorker::knowsAllOwners)));
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private CompletableFuture<Void> run(String worker, PartitionContext context) {
    log.started(context.partition(), worker);
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    context.onCancel(
        () -> {
          log.ended(context.partition(), worker);
          stopped.complete(null);
        });
    return stopped;
  }

  /**
   * Closes the oldest worker, which changes every other worker's rank, and waits until the group is
   * balanced.
   */
  void removeOldest() {
    try (PartitionWorker oldest = requireNonNull(workers.remove(names().get(0)))) {
      lostByLeavers += oldest.lostLeases();
    }
    awaitBalance(names());
  }

  Change join() {
    add(1);
    return new Change(takePeriod(), partitions / workers.size());
  }

  Change leave() {
    int share = log.load(names().get(0));
    removeOldest();
    return new Change(takePeriod(), share);
  }

  /** Adds a worker process, and kills it when its leases have the longest time to live. */
  Change kill(Path folder) throws IOException {
    String name = "victim";
    Process victim =
        Jvm.launcher(List.of(), ClassPaths.OWN, WorkerMain.class, seeds, name, partitions)
            .redirectError(folder.resolve(name + ".err").toFile())
            .start();
    try {
      CompletableFuture<Void> renewed = new CompletableFuture<>();
      Threads.daemon(name, () -> follow(victim, name, renewed)).start();
      awaitBalance(Stream.concat(names().stream(), Stream.of(name)).toList());
      var unused = takePeriod();
      victim.getOutputStream().write('\n');
      victim.getOutputStream().flush();
      renewed.orTimeout(MemberProcess.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    } finally {
      // Process.destroyForcibly would also close the pipes, whose last lines are still needed.
      victim.toHandle().destroyForcibly();
    }
    int share = log.load(name);
    log.killed(name);
    awaitBalance(names());
    return new Change(takePeriod(), share);
  }

  private void follow(Process process, String name, CompletableFuture<Void> renewed) {
    for (var lines = process.inputReader(UTF_8).lines().iterator(); lines.hasNext(); ) {
      String line = lines.next();
      String argument = line.substring(line.indexOf(' ') + 1);
      if (line.startsWith(WorkerMain.STARTED)) {
        log.started(Integer.parseInt(argument), name);
      } else if (line.startsWith(WorkerMain.ENDED)) {
        log.ended(Integer.parseInt(argument), name);
      } else if (line.equals(WorkerMain.RENEWED)) {
        renewed.complete(null);
      }
    }
  }

  private void awaitBalance(List<String> names) {
    balanced =
        Patience.until(
            partitions + " partitions are balanced on " + names.size() + " workers",
            MemberProcess.LIMIT,
            () -> Optional.of(names).filter(log::isBalanced));
  }

  /**
   * Waits until partitions stop moving, and returns the record of task starts since the last call.
   */
  TaskLog.Period takePeriod() {
    Patience.rest(AFTERMATH);
    awaitBalance(balanced);
    return log.takePeriod();
  }

  double lostLeases() {
    return lostByLeavers + workers.values().stream().mapToDouble(PartitionWorker::lostLeases).sum();
  }

  /** Counts the reconnections of the current workers. */
  double reconnections() {
    return workers.values().stream().mapToDouble(PartitionWorker::reconnections).sum();
  }

  int overlaps() {
    return log.overlaps();
  }

  @Override
  public void close() {
    workers.values().forEach(PartitionWorker::leave);
    workers.values().parallelStream().forEach(PartitionWorker::close);
  }
}
