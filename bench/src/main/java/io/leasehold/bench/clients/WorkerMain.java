package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.harness.process.Patience;
import io.leasehold.partition.PartitionContext;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A worker in its own process. Prints its tasks' starts and ends, and exits when input ends. */
final class WorkerMain {

  static final String STARTED = "started ";
  static final String ENDED = "ended ";
  static final String RENEWED = "renewed";

  private WorkerMain() {}

  /**
   * Arguments: seeds, name and partition count. Each byte of input requests a report of the next
   * renewal.
   */
  public static void main(String[] args) throws IOException {
    BenchLog.quiet();
    CompletableFuture<PartitionContext> first = new CompletableFuture<>();
    try (PartitionWorker worker = new PartitionWorker(args[0], args[1])) {
      worker.start(
          Integer.parseInt(args[2]),
          context -> {
            first.complete(context);
            System.out.println(STARTED + context.partition());
            CompletableFuture<Void> stopped = new CompletableFuture<>();
            context.onCancel(
                () -> {
                  System.out.println(ENDED + context.partition());
                  stopped.complete(null);
                });
            return stopped;
          });
      while (System.in.read() >= 0) {
        awaitRenewal(first.join());
        System.out.println(RENEWED);
      }
    }
  }

  private static void awaitRenewal(PartitionContext context) {
    Duration before;
    do {
      before = context.remaining();
      Patience.rest(Duration.ofMillis(5));
    } while (context.checkAlive() && context.remaining().compareTo(before) <= 0);
  }
}
