package io.leasehold.bench.faults;

import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills the leader of each subject's cluster in turn, and restarts it after the election. */
@Command(name = "kill", description = "Time from SIGKILL of the leader until acquires resume.")
final class LeaderKill extends FaultBenchmark {

  private static final String HOLD = "hold 10 " + Duration.ofSeconds(10);
  private static final String PROBE = "probe " + Duration.ofMillis(20);

  @Option(
      names = "--settle",
      description = "Least time from a restart to the next kill of any subject.")
  Duration settle = Duration.ofSeconds(1);

  LeaderKill() {
    super(20);
  }

  @Override
  boolean supportsEtcd() {
    return true;
  }

  @Override
  boolean needsLinux() {
    return false;
  }

  @Override
  void measure(List<Subject> subjects, Path work) throws IOException {
    List<Cluster> clusters = new ArrayList<>();
    for (Subject subject : subjects) {
      Path directory = work.resolve(subject.name());
      clusters.add(closeLater(new Cluster(subject, directory, Hosts.loopback())));
    }
    for (Cluster cluster : clusters) {
      restore(cluster);
    }
    for (int round = 0; round < rounds; round++) {
      for (Cluster cluster : clusters) {
        kill(cluster);
      }
    }
  }

  private static void restore(Cluster cluster) throws IOException {
    cluster.start();
    Cluster.IDS.forEach(id -> cluster.ask(id, HOLD));
  }

  private void kill(Cluster cluster) throws IOException {
    Patience.rest(settle);
    String row = cluster.name();
    long lostEarlier = lost(cluster, Cluster.IDS);
    String leader = cluster.leader();
    List<String> survivors = Cluster.others(leader);
    long term = cluster.term();

    long killed = cluster.kill(leader);
    survivors.forEach(id -> cluster.ask(id, PROBE));
    List<Long> resumed = survivors.stream().map(id -> cluster.ask(id, "first-success")).toList();
    survivors.forEach(id -> cluster.ask(id, "end-probe"));
    cluster.node(leader).awaitExit();

    results.count(row, "Kills", 1);
    results.sample(row, "First survivor acquires, s", (Collections.min(resumed) - killed) / 1e9, 2);
    results.sample(row, "Both acquire, s", (Collections.max(resumed) - killed) / 1e9, 2);
    long terms = cluster.term() - term;
    results.sample(row, "Terms per kill", (double) terms, 0);
    results.count(row, "Kills with several terms", terms > 1 ? 1 : 0);
    cluster.start();
    results.count(row, "Leases lost", lost(cluster, survivors));
    results.count(row, "Lost between kills", lostEarlier);
    restore(cluster);
  }

  private static long lost(Cluster cluster, List<String> nodes) {
    return nodes.stream().mapToLong(id -> cluster.ask(id, "lost")).sum();
  }
}
