package io.leasehold.bench.release;

import java.util.List;

/**
 * One run of a benchmark program.
 *
 * @param command the subcommand and its arguments, separated by spaces
 * @param maxExitCode the greatest exit code that is still a result. The fleet programs exit with 1
 *     after a lost lease, as {@code jobs} does, and with 2 if an overloaded member does not start
 *     in time
 */
record Part(String name, String command, int maxExitCode) {

  /** Precedes the jar of an earlier build in a command. */
  static final String BESIDE = " --build earlier=";

  /** Every part from which the manual has a generated figure. */
  private static final List<String> DEFAULT =
      List.of(
          "comparison-short",
          "features",
          "lookups",
          "new-cluster",
          "kill-loopback",
          "jmh",
          "tls-300",
          "tls-1000",
          "newcomers-700",
          "tls-400-limited",
          "plain-3000",
          "jobs-2000",
          "jobs-10000",
          "jobs-start",
          "https-holders",
          "rollout",
          "sick-instance");

  /** In the order of a run. The README's figures come first. */
  static final List<Part> ALL =
      List.of(
          of(
              "comparison-short",
              "compare --warm-up 4m --rounds 15 --chart bench/results/comparison-short.png --rows leader-64,leader-1,spread-64,remote-64,remote-1 --stores leasehold,jgroups,zookeeper,etcd"),
          of("features", "features"),
          of(
              "lookups",
              "features --features checkpoint-saves,checkpoint-reads,lookups,single-saves,single-reads,single-lookups --interfaces embedded,remote,http --stores leasehold,etcd,zookeeper --rounds 6"),
          of("new-cluster", "compare --rows first-minute --cold-rounds 2"),
          of("kill-loopback", "faults kill --rounds 8 --subjects current,etcd"),
          of("jmh", "jmh checkAlive acquireAndRelease -f 2 -wi 20 -w 2s -i 20 -r 2s"),
          fleet(
              "tls-300",
              "--tls --clients 300 --scenarios rest,kill,freeze,restart --stores leasehold,zookeeper"),
          fleet("tls-1000", "--tls --clients 1000 --scenarios kill,kill,kill --limit 300"),
          fleet(
              "newcomers-700",
              "--clients 700 --newcomers 700 --scenarios newcomers,pause --member-cpu 0.25 --jvm-option=-XX:TieredStopAtLevel=1"),
          fleet(
              "tls-400-limited",
              "--tls --clients 400 --scenarios kill --member-cpu 0.3 --jvm-option=-XX:TieredStopAtLevel=1"),
          fleet("plain-3000", "--clients 3000 --scenarios rest,kill --limit 240"),
          of("checkpoints", "faults restart"),
          new Part(
              "jobs-2000",
              "jobs --jobs 2000 --period 2s --warm-up 8 --stores leasehold,db-scheduler",
              1),
          new Part(
              "jobs-10000",
              "jobs --jobs 10000 --period 7s --warm-up 6 --stores leasehold,db-scheduler",
              1),
          new Part(
              "jobs-start", "jobs --jobs 10000 --ticks 0 --rounds 2 --stores single,leasehold", 1),
          new Part("https-holders", "http-fleet --rows https", 1),
          of("rollout", "faults rollout"),
          of("sick-instance", "faults sick --rounds 3"),
          new Part("http-two-connections", "http-fleet", 1),
          new Part("http-one-connection", "http-fleet --connections single", 1));

  private static Part of(String name, String command) {
    return new Part(name, command, 0);
  }

  private static Part fleet(String name, String options) {
    return new Part(name, "fleet " + options, 2);
  }

  /** Whether an earlier build can run in the same rounds. */
  boolean pairsBuilds() {
    return command.equals("features")
        || command.startsWith("compare ")
        || name.equals("jobs-start");
  }

  boolean isDefault() {
    return DEFAULT.contains(name);
  }
}
