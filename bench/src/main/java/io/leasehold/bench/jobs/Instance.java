package io.leasehold.bench.jobs;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import io.leasehold.bench.process.Memory;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An application's JVM, whose jobs record their starts, and then sleep. */
final class Instance {

  private final Queue<Start> starts = new ConcurrentLinkedQueue<>();
  private final JobStore.Jobs jobs;
  private final Workload workload;

  private Instance(JobStore.Jobs jobs, Workload workload) {
    this.jobs = jobs;
    this.workload = workload;
  }

  /**
   * Arguments: the store, its address, the instance's id, the parent of its files, and the
   * workload.
   */
  public static void main(String[] args) throws IOException {
    Commands.haltWithParent();
    BenchLog.toFile(Path.of(args[3], args[2] + ".log"));
    Instance instance =
        new Instance(
            JobStore.named(args[0]).connect(args[1], args[2], Path.of(args[3])),
            Workload.parse(args[4]));
    Commands.serve(instance::run);
    Runtime.getRuntime().halt(0);
  }

  private Object run(String[] words) {
    return switch (words[0]) {
      case "declare" -> {
        jobs.start(workload.names(), workload.period(), this::onStart);
        yield true;
      }
      case "await" -> {
        jobs.awaitStart(workload.names());
        yield true;
      }
      // Removes the starts, so that they do not count as the jobs' heap.
      case "starts" ->
          Stream.generate(starts::poll)
              .takeWhile(Objects::nonNull)
              .map(Start::format)
              .collect(Collectors.joining(" "));
      case "heap" -> Memory.liveHeap();
      case "threads" -> ManagementFactory.getThreadMXBean().getPeakThreadCount();
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    };
  }

  private void onStart(String job, Instant tick, long token) {
    long due = tick.toEpochMilli();
    starts.add(new Start(job, due, token, System.currentTimeMillis() - due));
    Patience.rest(workload.taskAt(due));
  }
}
