package io.leasehold.harness.chaos;

import io.leasehold.harness.check.history.HistoryEvent.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the {@link Duplicate}s of a run: at most one of each kind at a time, in a spare pod that has
 * the kind's name. Each runs until the next of its kind, so that it overlaps other faults however
 * slowly it starts. Confined to the run's thread, except for {@link #close}.
 *
 * <p>A duplicate has no workload, and no network fault targets its pod. It resolves the member's
 * name to itself, but the other members' DNS never returns its address. A clone's directory is a
 * copy from before the warm-up, so after a wipe it is no longer a copy of the configured one. The
 * next of a kind is not injected within 30 s, or while the previous one is starting.
 */
final class Duplicates implements AutoCloseable {

  private static final Duration LIFETIME_MIN = Duration.ofSeconds(30);

  private final RunEnvironment env;
  private final Map<FaultKind, Running> running = new ConcurrentHashMap<>();

  private record Running(int fault, String member, Duplicate process, long since) {}

  Duplicates(RunEnvironment env) {
    this.env = env;
  }

  /** The spare pods that these faults need. */
  static List<String> pods(Set<FaultKind> kinds) {
    return kinds.stream().filter(FaultKind::startsDuplicate).map(FaultKind::word).toList();
  }

  /**
   * Copies the data directories for later clones. Call it before the warm-up, which makes the
   * copies outdated for all members: they cannot tell a current copy from the original.
   */
  void copyDirectories(List<ChaosNode> members) throws IOException {
    if (env.settings().kinds().contains(FaultKind.CLONE)) {
      for (ChaosNode member : members) {
        member.pause();
        copy(member.disk().state(), original(member));
        member.resume();
      }
    }
  }

  private Path original(ChaosNode member) {
    return env.work().resolve(member.id() + "-copy");
  }

  private static void copy(Path from, Path to) throws IOException {
    Shell.run("cp", "-a", from.toString(), to.toString());
  }

  /**
   * Starts a stray or a clone of the member, in place of the previous one.
   *
   * @param fault the fault's id in the history
   */
  void start(int fault, FaultKind kind, ChaosNode member)
      throws IOException, FaultNotPossibleException {
    String pod = kind.word();
    Running previous = running.get(kind);
    if (previous != null) {
      if (previous.process().isStarting()
          || env.log().now() - previous.since() < LIFETIME_MIN.toNanos()) {
        throw new FaultNotPossibleException("the previous " + pod + " is too recent to end");
      }
      stop(kind, previous);
    }
    Path directory = env.work().resolve(pod + "-state");
    Shell.run("rm", "-rf", directory.toString());
    if (kind == FaultKind.CLONE) {
      copy(original(member), directory);
    }
    env.network().impersonate(pod, member.id());
    Duplicate process =
        Duplicate.start(
            env.network().prefix(pod),
            member.id(),
            env.network().members(member.id()),
            directory,
            env.settings().tls() ? Optional.of(env.work()) : Optional.empty(),
            env.settings().folder().resolve(pod + ".log"));
    running.put(kind, new Running(fault, member.id(), process, env.log().now()));
  }

  /** Ends the faults, and records their results. */
  void stopAll() {
    running.forEach(this::stop);
  }

  private void stop(FaultKind kind, Running ended) {
    Duplicate process = ended.process();
    process.close();
    running.remove(kind);
    Map<String, String> measured =
        process.hasStarted()
            ? Map.of(Fault.KNEW_LEADER, String.valueOf(process.hasKnownLeader()))
            : Map.of();
    env.log().ends(ended.fault(), kind, List.of(ended.member()), measured);
  }

  /** Kills the processes without recording an event. */
  @Override
  public void close() {
    running.values().forEach(each -> each.process().close());
  }
}
