package io.leasehold.bench.waits;

import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ChildProcess;
import io.leasehold.bench.process.Jvm;
import io.leasehold.harness.process.Patience;
import io.leasehold.store.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Three {@link WaitsNode} processes of one build. Not thread-safe. */
final class Nodes implements AutoCloseable {

  /** Covers acquiring a million leases in one command. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(30);

  private final ClusterPlan plan;
  private final String classPath;
  private final Map<String, ChildProcess> running = new HashMap<>();

  Nodes(Path folder, String classPath) {
    this.plan = ClusterPlan.ofThree(folder);
    this.classPath = classPath;
  }

  Path folder() {
    return plan.folder();
  }

  List<String> ids() {
    return plan.members().stream().map(Member::id).toList();
  }

  /** Starts the nodes that are not running, and waits until each has acquired a lease. */
  void start() {
    ids().forEach(id -> running.computeIfAbsent(id, this::launch));
    ids().forEach(id -> ask(id, "acquire"));
  }

  private ChildProcess launch(String id) {
    try {
      Files.createDirectories(folder());
      String members = Member.textOf(plan.members());
      return new ChildProcess(
          id,
          Jvm.launcher(List.of("-Xmx3g"), classPath, WaitsNode.class, id, members, folder()),
          RESPONSE_TIMEOUT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String leader() {
    return Patience.until(
        "An election",
        Duration.ofMinutes(1),
        () -> ids().stream().filter(id -> ask(id, "leads") == 1).findAny());
  }

  List<String> followers() {
    String leader = leader();
    return ids().stream().filter(id -> !id.equals(leader)).toList();
  }

  long ask(String id, String command) {
    return Long.parseLong(process(id).ask(command));
  }

  /**
   * Reads Linux' scheduler statistics, because a process' CPU time advances in steps of 10 ms.
   * Omits the JIT compilers, whose bursts outweigh all other idle work in a young JVM.
   */
  Map<Path, Long> cpuNanosByThread() {
    Map<Path, Long> nanos = new HashMap<>();
    for (ChildProcess process : running.values()) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
        for (Path thread : threads.toList()) {
          try {
            if (!Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
              String statistics = Files.readString(thread.resolve("schedstat"));
              nanos.put(thread, Long.parseLong(statistics.split(" ")[0]));
            }
          } catch (IOException e) {
            // Ignore the error if the thread has just ended.
            if (Files.exists(thread)) {
              throw e;
            }
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException("The IDLE row needs Linux' /proc; omit it with --rows", e);
      }
    }
    return nanos;
  }

  private ChildProcess process(String id) {
    ChildProcess process = running.get(id);
    if (process == null) {
      throw new IllegalStateException(id + " is not running");
    }
    return process;
  }

  void kill(String id) {
    process(id).close();
    running.remove(id);
  }

  void killAll() {
    running.values().forEach(ChildProcess::kill);
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  @Override
  public void close() {
    killAll();
  }
}
