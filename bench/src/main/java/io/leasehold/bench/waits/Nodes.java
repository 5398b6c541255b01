package io.leasehold.bench.waits;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.store.Member;
import java.io.BufferedReader;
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

  private final ClusterPlan plan;
  private final String classPath;
  private final Map<String, Process> running = new HashMap<>();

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

  private Process launch(String id) {
    try {
      return new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-Xmx3g",
              "-cp",
              classPath,
              WaitsNode.class.getName(),
              id,
              Member.textOf(plan.members()),
              Files.createDirectories(folder()).toString())
          .redirectError(ProcessBuilder.Redirect.INHERIT)
          .start();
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
    Process process = process(id);
    try {
      process.outputWriter(UTF_8).append(command).append('\n').flush();
      BufferedReader responses = process.inputReader(UTF_8);
      for (String line = responses.readLine(); line != null; line = responses.readLine()) {
        if (line.startsWith(WaitsNode.RESPONSE)) {
          return Long.parseLong(line.substring(WaitsNode.RESPONSE.length()));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new IllegalStateException(id + " exited during: " + command);
  }

  /**
   * Reads Linux' scheduler statistics, because a process' CPU time advances in steps of 10 ms.
   * Omits the JIT compilers, whose bursts outweigh all other idle work in a young JVM.
   */
  Map<Path, Long> cpuNanosByThread() {
    Map<Path, Long> nanos = new HashMap<>();
    for (Process process : running.values()) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
        for (Path thread : threads.toList()) {
          try {
            if (!Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
              String statistics = Files.readString(thread.resolve("schedstat"));
              nanos.put(thread, Long.parseLong(statistics.split(" ")[0]));
            }
          } catch (IOException e) {
            if (Files.exists(thread)) { // otherwise it has just ended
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

  private Process process(String id) {
    Process process = running.get(id);
    if (process == null) {
      throw new IllegalStateException(id + " is not running");
    }
    return process;
  }

  void kill(String id) {
    process(id).destroyForcibly().onExit().join();
    running.remove(id);
  }

  void killAll() {
    running.values().forEach(Process::destroyForcibly);
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  @Override
  public void close() {
    killAll();
  }
}
