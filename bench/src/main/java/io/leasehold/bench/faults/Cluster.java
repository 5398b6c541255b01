package io.leasehold.bench.faults;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.process.ChildProcess;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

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
  private final Map<String, ChildProcess> running = new ConcurrentHashMap<>();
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
    List<String> stopped = IDS.stream().filter(id -> !running.containsKey(id)).toList();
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
    ProcessBuilder launcher =
        ClassPaths.launcher(
            List.of(), build.classPath(), build.main(), id, Member.textOf(members), directory);
    launcher.command().addAll(0, hosts.prefix(id));
    running.put(id, new ChildProcess(name() + " " + id, launcher, LIMIT));
  }

  void awaitServing(String id) {
    await(id + " to serve", () -> ask(id, "acquire") == 1);
  }

  void await(String what, BooleanSupplier condition) {
    Patience.until(
        name() + ": waiting for " + what,
        LIMIT,
        () -> Optional.of(true).filter(_ -> condition.getAsBoolean()));
  }

  /** Sends a command of {@link NodeCommands} or {@link MemberNode}. */
  long ask(String id, String command) {
    return Long.parseLong(process(id).ask(command));
  }

  String leader() {
    return Patience.until(
        name() + ": an election",
        LIMIT,
        () -> running.keySet().stream().filter(id -> ask(id, "leads") == 1).findAny());
  }

  /** The highest term that a running node knows. */
  long term() {
    return running.keySet().stream().mapToLong(id -> ask(id, "term")).max().orElseThrow();
  }

  void makeLeader(String id) {
    await(id + " to lead", () -> ask(id, "leads") == 1 || ask(id, "lead") == 1);
    awaitServing(id);
  }

  /**
   * Sends SIGKILL without waiting for the exit, and returns the {@link System#nanoTime} before it.
   */
  long kill(String id) {
    ProcessHandle node = handle(id);
    // The only child that a node can have is etcd.
    List<ProcessHandle> children = node.children().toList();
    long time = System.nanoTime();
    children.forEach(ProcessHandle::destroyForcibly);
    node.destroyForcibly();
    return time;
  }

  /** Sends SIGTERM without waiting for the exit. */
  void terminate(String id) {
    handle(id).destroy();
  }

  /** Waits for the exit of a node that was killed or terminated. */
  void awaitExit(String id) {
    long pid = process(id).pid();
    await(id + " to exit", () -> ProcessHandle.of(pid).isEmpty());
    requireNonNull(running.remove(id)).close();
  }

  long pid(String id) {
    return process(id).pid();
  }

  private ProcessHandle handle(String id) {
    return ProcessHandle.of(process(id).pid()).orElseThrow();
  }

  private ChildProcess process(String id) {
    return requireNonNull(running.get(id), id + " is not running");
  }

  /** Kills the nodes. Idempotent. */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      for (ChildProcess node : running.values()) {
        ProcessHandle.of(node.pid())
            .ifPresent(handle -> handle.children().forEach(ProcessHandle::destroyForcibly));
        node.close();
      }
      hosts.close();
    }
  }
}
