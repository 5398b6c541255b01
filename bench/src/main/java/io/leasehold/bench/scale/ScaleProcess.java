package io.leasehold.bench.scale;

import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Program;
import io.leasehold.store.Member;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;

/** Controls a {@link ScaleNode} process. Not thread-safe. */
record ScaleProcess(ChildProcess process) implements AutoCloseable {

  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** Covers acquiring a million leases in one command. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(30);

  private static final int PROBES = 50;

  /** The outcome of a load: its requests, and how many of the leases held throughout were lost. */
  record LoadResult(long requests, long failures, long losses, long slowestMillis) {

    boolean isClean() {
      return requests > 0 && failures == 0 && losses == 0;
    }
  }

  /** Starts a process, with the last three arguments of {@link ScaleNode#main}. */
  static ScaleProcess start(ClusterPlan plan, String id, String classPath, Object... role) {
    Program node = Program.java(ScaleNode.class, id, plan.folder(), List.of(role));
    return new ScaleProcess(
        node.options("-Xmx3g").classPath(classPath).start(id, RESPONSE_TIMEOUT));
  }

  void awaitQuorum() {
    await("find nothing", "false");
  }

  void lead() {
    await("lead", "true");
  }

  void hold(int count, Duration ttl) {
    expect("hold " + count + " " + ttl, Integer.toString(count));
  }

  /** Fails unless this many of the leases of {@link #hold} have been held continuously. */
  void requireHeld(int count) {
    expect("alive", Integer.toString(count));
  }

  /** Saves a checkpoint whose text is its name. */
  void save(String name) {
    expect("save " + name, "true");
  }

  /** Fails unless this process reads exactly these checkpoints. */
  void requireCheckpoints(SortedSet<String> names) {
    expect("checkpoints", names.toString());
  }

  /** Fails unless a read succeeds within the limit, or the request timeout if that is longer. */
  void requireServing(Duration limit) {
    process.askUntil("find nothing", "false", limit);
  }

  /**
   * Adds or replaces a member, once its process has started. Repeats a failed addition once, as its
   * error advises: on slow cores, the member may still be applying its log.
   */
  void add(Member member, ScaleProcess added) {
    added.ask("applied");
    String command = "add " + Member.textOf(List.of(member));
    String response = ask(command);
    if (!response.equals("true")) {
      System.out.println("Repeating the addition after: " + response);
      expect(command, "true");
    }
  }

  /**
   * Waits until an evenly spaced sample of another node's leases, including the first and last, is
   * free.
   */
  void awaitFreed(ScaleProcess holder, int count) {
    for (long probe = 0; probe <= PROBES; probe++) {
      await(
          "find "
              + ScaleNode.leaseName(holder.process.name(), (int) (probe * (count - 1) / PROBES)),
          "false");
    }
  }

  void startLoad(Duration ttl, int timedLeases) {
    expect("load " + ttl + " " + timedLeases, "true");
  }

  LoadResult stopLoad() {
    long[] values = Arrays.stream(ask("stop").split(" ")).mapToLong(Long::parseLong).toArray();
    return new LoadResult(
        values[0], values[1], values[2], TimeUnit.NANOSECONDS.toMillis(values[3]));
  }

  /** Closes the node gracefully and waits for its process to end. */
  void shutDown() {
    process.shutDown();
  }

  @Override
  public void close() {
    process.kill();
  }

  String ask(String command) {
    return process.ask(command);
  }

  private void expect(String command, String expected) {
    String response = ask(command);
    if (!response.equals(expected)) {
      throw new IllegalStateException(
          process.name() + " responded " + response + " to: " + command);
    }
  }

  private void await(String command, String expected) {
    process.askUntil(command, expected, LIMIT);
  }
}
