package io.leasehold.bench.faults;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Processes;
import io.leasehold.harness.process.Program;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Three node processes of one subject, with default JVM options. Only {@link #close} is
 * thread-safe.
 */
final class Cluster implements AutoCloseable {

  static final List<String> IDS = List.of("n1", "n2", "n3");

  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final Subject subject;
  private final Path directory;
  private final Hosts hosts;
  private final List<Member> members = new ArrayList<>();
  private final Processes nodes = new Processes(LIMIT);
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Takes ownership of the hosts. Starts no node. */
  Cluster(Subject subject, Path directory, Hosts hosts) {
    this.subject = subject;
    this.directory = directory;
    this.hosts = hosts;
    List<Integer> ports = FreePorts.find(IDS.size());
    IDS.forEach(id -> members.add(new Member(id, hosts.host(id), ports.get(members.size()))));
  }

  static List<String> others(String node) {
    return IDS.stream().filter(id -> !id.equals(node)).toList();
  }

  String name() {
    return subject.name();
  }

  Path directory() {
    return directory;
  }

  /** Starts the nodes that are not running, and waits until each of them has acquired a lease. */
  void start() throws IOException {
    List<String> stopped = IDS.stream().filter(id -> !nodes.isRunning(id)).toList();
    for (String id : stopped) {
      launch(id);
    }
    stopped.forEach(this::awaitServing);
  }

  void launch(String id) throws IOException {
    launch(id, subject);
  }

  /** Starts a node of another build. */
  void launch(String id, Subject build) throws IOException {
    Files.createDirectories(directory);
    nodes.start(
        id,
        Program.java(build.main(), id, Member.textOf(members), directory)
            .classPath(build.classPath())
            .under(hosts.prefix(id)));
  }

  void awaitServing(String id) {
    await(id + " to serve", () -> ask(id, "acquire") == 1);
  }

  void await(String what, BooleanSupplier condition) {
    Patience.await(name() + ": waiting for " + what, LIMIT, condition);
  }

  /** Sends a command of {@link NodeCommands} or {@link MemberNode}. */
  long ask(String id, String command) {
    return Long.parseLong(node(id).ask(command));
  }

  String leader() {
    return Patience.until(
        name() + ": an election",
        LIMIT,
        () -> running().filter(id -> ask(id, "leads") == 1).findAny());
  }

  /** The highest term that a running node knows. */
  long term() {
    return running().mapToLong(id -> ask(id, "term")).max().orElseThrow();
  }

  void makeLeader(String id) {
    await(id + " to lead", () -> ask(id, "leads") == 1 || ask(id, "lead") == 1);
    awaitServing(id);
  }

  /**
   * Sends SIGKILL without waiting for the exit, and returns the {@link System#nanoTime} before it.
   */
  long kill(String id) {
    // The only child that a node can have is etcd.
    List<ProcessHandle> tree = node(id).tree();
    long time = System.nanoTime();
    tree.reversed().forEach(ProcessHandle::destroyForcibly);
    return time;
  }

  ChildProcess node(String id) {
    return nodes.get(id);
  }

  private Stream<String> running() {
    return IDS.stream().filter(nodes::isRunning);
  }

  /** Kills the nodes. Idempotent. */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      nodes.close();
      hosts.close();
    }
  }
}
