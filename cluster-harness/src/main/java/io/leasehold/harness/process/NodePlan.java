package io.leasehold.harness.process;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.server.HostPort;
import io.leasehold.server.Main;
import io.leasehold.store.Member;
import io.leasehold.store.member.storage.StoreLocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The launch settings of a node process.
 *
 * @param cluster the cluster's name
 * @param id the node's id
 * @param members all members of the cluster
 * @param folder the data directory
 * @param http the address of the HTTP API
 * @param electionTimeout the minimum time without a leader before the node starts an election
 * @param jvmOptions the options of the node's JVM
 */
public record NodePlan(
    String cluster,
    String id,
    List<Member> members,
    Path folder,
    HostPort http,
    Duration electionTimeout,
    List<String> jvmOptions) {

  /**
   * An election timeout for nodes that share a busy machine. With a shorter one, they would start
   * an election whenever the leader waits for CPU.
   */
  public static final Duration PATIENT_ELECTION = Duration.ofMillis(400);

  /** The election timeout of a member with default settings. */
  public static final Duration DEFAULT_ELECTION = Duration.ofMillis(500);

  /** Options for a small JVM that starts quickly, so that three nodes fit on one machine. */
  public static final List<String> SMALL_JVM =
      List.of(
          "-Xmx128m",
          "-Xss512k",
          "-XX:+UseSerialGC",
          // Exceeds a node's class metadata, so that startup does not trigger a full GC.
          "-XX:MetaspaceSize=96m",
          "-XX:TieredStopAtLevel=1",
          "-XX:+ExitOnOutOfMemoryError");

  public NodePlan {
    members = List.copyOf(members);
    jvmOptions = List.copyOf(jvmOptions);
  }

  /** Plans nodes n1, n2 … of the cluster "local", in small JVMs. */
  public static List<NodePlan> cluster(Path folder, int nodes) {
    return cluster("local", folder, nodes, PATIENT_ELECTION, SMALL_JVM);
  }

  /** Plans nodes n1, n2 … on free ports of loopback, with their data directories in a folder. */
  public static List<NodePlan> cluster(
      String name, Path folder, int nodes, Duration electionTimeout, List<String> jvmOptions) {
    List<Member> members = new ArrayList<>();
    for (int port : FreePorts.find(nodes)) {
      members.add(new Member("n" + (members.size() + 1), HostPort.LOOPBACK, port));
    }
    List<NodePlan> plans = new ArrayList<>();
    for (Member member : members) {
      HostPort http = new HostPort(HostPort.LOOPBACK, FreePorts.find(1).getFirst());
      Path data = folder.resolve(member.id());
      plans.add(new NodePlan(name, member.id(), members, data, http, electionTimeout, jvmOptions));
    }
    return plans;
  }

  /** Returns the node's Raft address. */
  public String address() {
    return members.stream()
        .filter(member -> member.id().equals(id))
        .findFirst()
        .map(Member::address)
        .orElseThrow();
  }

  /** Returns the node's log file. */
  public Path log() {
    return folder.resolve("node.log");
  }

  /** Returns the directory of the node's replica. */
  public Path store() {
    return StoreLocation.storeIn(folder);
  }

  /** The arguments of the {@code node} command. */
  public List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    arguments.add("node");
    arguments.addAll(List.of("--cluster", cluster));
    arguments.addAll(List.of("--id", id));
    arguments.addAll(List.of("--members", Member.textOf(members)));
    arguments.addAll(List.of("--dir", folder.toString()));
    arguments.addAll(List.of("--http", http.toString()));
    arguments.addAll(List.of("--election-timeout", DurationFormat.compact(electionTimeout)));
    return arguments;
  }

  /** Returns the node's program, which exits when this process does. */
  public Program program() {
    return Program.java(Main.class, arguments(), "--end-with-stdin")
        .options(jvmOptions)
        // The user's variables are for another cluster, and a node would reject some of them.
        .withoutVariables("LEASEHOLD_.*")
        .errorsTo(Path.of(folder + ".err"));
  }
}
