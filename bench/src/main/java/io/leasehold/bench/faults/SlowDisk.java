package io.leasehold.bench.faults;

import io.leasehold.harness.chaos.FaultNotPossibleException;
import io.leasehold.harness.chaos.Shims;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Delays the syncs of the leader or of all members. Each round has a new cluster on loopback.
 *
 * <p>One caller on a follower acquires and releases in turn. The latency is its median over 1 s,
 * before the fault and from 5 s after it. One further round delays all members for 20 s. New terms
 * count elections and leadership transfers.
 */
@Command(name = "disk", description = "Acquire latency and elections with slow disks.")
final class SlowDisk extends FaultBenchmark {

  private static final Duration WARM_UP = Duration.ofSeconds(2);
  private static final Duration WINDOW = Duration.ofSeconds(1);

  @Option(names = "--sync", description = "Added to each fsync of a slow disk.")
  Duration sync = Duration.ofMillis(200);

  @Option(names = "--after", description = "Time from the leader's slowdown to the measurement.")
  Duration after = Duration.ofSeconds(5);

  @Option(
      names = "--all-slow",
      description = "Duration of one more round in which all disks are slow; 0s for none.")
  Duration allSlow = Duration.ofSeconds(20);

  SlowDisk() {
    super(3);
  }

  @Override
  void measure(List<Subject> subjects, Path work) throws IOException, FaultNotPossibleException {
    Shims shims = Shims.compile(work);
    for (int round = 0; round < rounds + (allSlow.isZero() ? 0 : 1); round++) {
      for (Subject subject : subjects) {
        ShimmedDisks disks = new ShimmedDisks(shims, work.resolve(subject.name() + "-" + round));
        try (Cluster cluster = closeLater(new Cluster(subject, disks.directory(), disks))) {
          cluster.start();
          if (round < rounds) {
            slowLeader(cluster, disks);
          } else {
            slowAll(cluster, disks);
          }
        }
      }
    }
  }

  private void slowLeader(Cluster cluster, ShimmedDisks disks)
      throws IOException, FaultNotPossibleException {
    String row = cluster.name();
    String leader = cluster.leader();
    String follower = Cluster.others(leader).get(0);
    millis(cluster, leader, WARM_UP);
    millis(cluster, follower, WARM_UP);
    double healthy = millis(cluster, follower, WINDOW);
    long term = cluster.term();

    long start = System.nanoTime();
    disks.slow(leader, sync);
    // Single cycles, so that the measurement starts at most one cycle late.
    while (System.nanoTime() - start < after.toNanos()) {
      millis(cluster, follower, Duration.ZERO);
    }
    double slow = millis(cluster, follower, WINDOW);

    results.sample(row, "Healthy, ms", healthy, 1);
    results.sample(row, "Leader slow, ms", slow, 1);
    results.sample(row, "Ratio", slow / healthy, 1);
    results.sample(row, "On the slow member, ms", millis(cluster, leader, WINDOW), 1);
    results.sample(row, "New terms", (double) (cluster.term() - term), 0);
  }

  private void slowAll(Cluster cluster, ShimmedDisks disks)
      throws IOException, FaultNotPossibleException {
    String follower = Cluster.others(cluster.leader()).get(0);
    millis(cluster, follower, WARM_UP);
    long term = cluster.term();
    for (String id : Cluster.IDS) {
      disks.slow(id, sync);
    }
    results.sample(cluster.name(), "All slow, ms", millis(cluster, follower, allSlow), 1);
    results.count(cluster.name(), "New terms, all slow", cluster.term() - term);
  }

  private static double millis(Cluster cluster, String id, Duration duration) {
    return cluster.ask(id, "latency " + duration) / 1e6;
  }
}
