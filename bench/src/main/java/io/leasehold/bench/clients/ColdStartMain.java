package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import java.io.IOException;

/** The workers of one cold start, in a new JVM. */
final class ColdStartMain {

  private ColdStartMain() {}

  /** Arguments: store, name, seeds and partition count. The parent kills this process. */
  public static void main(String[] args) throws IOException {
    Commands.haltWithParent();
    BenchLog.quiet();
    try (WorkerGroup group = new WorkerGroup(args[2], Integer.parseInt(args[3]))) {
      Commands.serve(
          words ->
              switch (words[0]) {
                case "add" -> group.add(Integer.parseInt(words[1])).toNanos() / 1e9;
                case "owners" -> group.awaitOwners().toNanos() / 1e9;
                case "starts" -> group.takePeriod().starts();
                case "lost" -> group.lostLeases();
                case "overlaps" -> group.overlaps();
                default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
              });
    }
  }
}
