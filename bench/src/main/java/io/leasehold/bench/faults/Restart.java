package io.leasehold.bench.faults;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseLimits;
import io.leasehold.bench.process.Memory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Fills a cluster with checkpoints, and kills and restarts a follower at each size. */
@Command(name = "restart", description = "A member's start and memory with many checkpoints.")
final class Restart extends FaultBenchmark {

  /** Keeps each command within the cluster's timeout. */
  private static final int SAVES_PER_COMMAND = 50_000;

  @Option(names = "--checkpoints", split = ",", description = "Sizes of the table.")
  List<Integer> sizes = new ArrayList<>(List.of(0, 100_000, LeaseLimits.CHECKPOINTS_MAX));

  Restart() {
    super(3);
  }

  @Override
  void measure(List<Subject> subjects, Path work) throws IOException {
    if (sizes.stream().anyMatch(size -> size < 0 || size > LeaseLimits.CHECKPOINTS_MAX)) {
      throw usage("--checkpoints is " + sizes + "; use 0 to " + LeaseLimits.CHECKPOINTS_MAX);
    }
    for (Subject subject : subjects) {
      try (Cluster cluster =
          closeLater(new Cluster(subject, work.resolve(subject.name()), Hosts.loopback()))) {
        cluster.start();
        long saved = 0;
        for (int size : sizes.stream().sorted().toList()) {
          String leader = cluster.leader();
          while (saved < size) {
            saved +=
                cluster.ask(leader, "checkpoints " + Math.min(SAVES_PER_COMMAND, size - saved));
          }
          for (int round = 0; round < rounds; round++) {
            restartFollower(cluster, subject.name() + ", " + size);
          }
        }
      }
    }
  }

  private void restartFollower(Cluster cluster, String row) throws IOException {
    String leader = cluster.leader();
    String follower = Cluster.others(leader).getFirst();
    // Otherwise the time would depend on the number of entries since the last snapshot.
    cluster.awaitServing(follower);
    cluster.ask(follower, "snapshot");
    cluster.node(follower).kill();
    long table = snapshotBytes(cluster.directory().resolve(follower));
    long launched = System.nanoTime();
    cluster.start();
    double seconds = (System.nanoTime() - launched) / 1e9;
    double resident = Memory.megabytes(cluster.node(follower).pid(), "VmRSS:").orElseThrow();
    results.sample(row, "Table, MB", table / 1e6, 1);
    results.sample(row, "Start, s", seconds, 2);
    results.sample(row, "Resident, MB", resident, 0);
    results.sample(row, "Live heap, MB", cluster.ask(follower, "heap") / 1e6, 1);
    results.sample(row, "Leader's live heap, MB", cluster.ask(leader, "heap") / 1e6, 1);
  }

  /** The size of the newest snapshot, which is a RocksDB checkpoint. */
  private static long snapshotBytes(Path dataDirectory) throws IOException {
    try (Stream<Path> files = Files.walk(dataDirectory.resolve("raft"))) {
      File newest =
          files
              .filter(file -> file.endsWith("CURRENT"))
              .map(Path::toFile)
              .max(Comparator.comparingLong(File::lastModified))
              .orElseThrow();
      return Stream.of(requireNonNull(newest.getParentFile()).listFiles())
          .mapToLong(File::length)
          .sum();
    }
  }
}
