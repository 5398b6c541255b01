package io.leasehold.bench.faults;

import io.leasehold.harness.chaos.Namespaces;
import io.leasehold.harness.chaos.Pods;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Restarts every member gracefully, as a StatefulSet does. Each round ends with a kill of the
 * leader, whose pause is measured in the same way. One cluster runs at a time, because another's
 * new JVM would take the CPU time that an election needs.
 */
@Command(name = "rollout", description = "Longest pause of writes while members restart in turn.")
final class Rollout extends FaultBenchmark {

  enum Addresses {
    SAME,
    NEW
  }

  private static final String HOLD = "hold 10 " + Duration.ofSeconds(5);
  private static final String PROBE = "probe " + Duration.ofMillis(50);

  @Option(names = "--addresses", split = ",", description = "What a restarted member gets.")
  List<Addresses> addresses = List.of(Addresses.values());

  @Option(names = "--dns-lag", description = "Time until the other members resolve a new address.")
  Duration lag = Duration.ofSeconds(5);

  @Option(
      names = "--min-ready",
      description = "Least time from a member's readiness to the next SIGTERM.")
  Duration minReady = Duration.ofSeconds(10);

  @Option(
      names = "--first-round",
      description =
          "Round 1, 2 or 3 starts with n2, n1 or n3 as the leader. Rounds 4 to 6 repeat that, and restart n1 first.")
  int firstRound = 1;

  private record PodHosts(Namespaces namespaces, Pods pods) implements Hosts {

    @Override
    public String host(String node) {
      return Pods.host(node);
    }

    @Override
    public List<String> prefix(String node) {
      return pods.prefix(node);
    }

    @Override
    public void close() {
      pods.close();
      namespaces.close();
    }
  }

  Rollout() {
    super(3);
  }

  @Override
  void measure(List<Subject> subjects, Path work) throws Exception {
    for (Subject subject : subjects) {
      for (Addresses kind : addresses) {
        String name = kind.name().toLowerCase(Locale.ROOT);
        Path directory = Files.createDirectories(work.resolve(subject.name() + "-" + name));
        Namespaces namespaces = Hosts.namespaces(directory);
        Pods pods = new Pods(namespaces, directory, lag);
        Cluster cluster =
            closeLater(new Cluster(subject, directory, new PodHosts(namespaces, pods)));
        cluster.start();
        Run run = new Run(subject.name() + ", " + name + " addresses", cluster, kind, pods);
        rollOut(run);
      }
    }
  }

  private record Run(String row, Cluster cluster, Addresses addresses, Pods pods) {}

  private void rollOut(Run run) throws IOException {
    Cluster cluster = run.cluster();
    for (int round = firstRound - 1; round < firstRound - 1 + rounds; round++) {
      // A member that has led keeps connections to the others.
      Cluster.IDS.forEach(cluster::makeLeader);
      cluster.makeLeader(List.of("n2", "n1", "n3").get(Math.floorMod(round, 3)));
      // These transfers are no part of the rollout, so their losses do not count.
      for (String id : Cluster.IDS) {
        cluster.ask(id, "lost");
        cluster.ask(id, HOLD);
      }
      double longest = 0;
      for (String id : round / 3 % 2 == 0 ? List.of("n3", "n2", "n1") : Cluster.IDS) {
        longest = Math.max(longest, restart(run, id, false));
      }
      results.sample(run.row(), "Longest pause of a rollout, s", longest, 2);
      var _ = restart(run, cluster.leader(), true);
    }
    cluster.close();
  }

  /** Returns the longest pause on the other members, in seconds. */
  private double restart(Run run, String id, boolean kill) throws IOException {
    Cluster cluster = run.cluster();
    List<String> others = Cluster.others(id);
    boolean leads = cluster.leader().equals(id);
    others.forEach(other -> cluster.ask(other, PROBE));
    if (kill) {
      var _ = cluster.kill(id);
    } else {
      cluster.node(id).terminate();
    }
    cluster.node(id).awaitExit();
    if (run.addresses() == Addresses.NEW) {
      run.pods().replace(id);
    }
    cluster.launch(id);
    cluster.ask(id, "term");
    long started = System.nanoTime();
    cluster.awaitServing(id);
    long ready = System.nanoTime();
    cluster.ask(id, HOLD);
    cluster.await(
        "a failure tolerance of 1", () -> cluster.ask(cluster.leader(), "tolerance") == 1);
    long tolerant = System.nanoTime();
    double pause =
        others.stream().mapToLong(other -> cluster.ask(other, "end-probe")).max().orElseThrow()
            / 1e9;
    Patience.rest(minReady.minusNanos(System.nanoTime() - ready));
    long lost = 0;
    for (String each : Cluster.IDS) {
      lost += cluster.ask(each, "lost");
      cluster.ask(each, HOLD);
    }
    if (kill) {
      results.sample(run.row(), "Pause, leader killed, s", pause, 2);
      results.count(run.row(), "Lost at kills", lost);
    } else {
      results.sample(
          run.row(), "Pause, " + (leads ? "leader" : "follower") + " restarted, s", pause, 2);
      results.sample(run.row(), "Start until tolerance 1, s", (tolerant - started) / 1e9, 1);
      results.count(run.row(), "Leases lost", lost);
    }
    return pause;
  }
}
