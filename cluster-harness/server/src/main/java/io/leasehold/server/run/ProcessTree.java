package io.leasehold.server.run;

import io.leasehold.internal.platform.OperatingSystem;
import io.leasehold.internal.text.Quoted;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command's processes: its descendants, those that were seen as descendants earlier, and on Linux
 * all that inherited a marker, which finds orphans and daemons. A separate process group would miss
 * daemons and take the terminal away from the command. Not thread-safe.
 */
final class ProcessTree implements Job, AutoCloseable {

  private final Process root;
  private final String marker;
  private final Watchdog watchdog;
  private final Instant jvmStart =
      ProcessHandle.current().info().startInstant().orElse(Instant.MIN);

  /** Parents come first, so that a script is signalled before it can start its next step. */
  private final Set<ProcessHandle> known = new LinkedHashSet<>();

  private final Set<ProcessHandle> shuttingDown = new HashSet<>();
  private boolean exited;
  private boolean terminated;

  /** The command was not started. */
  static final class TooLateException extends Exception {
    private static final long serialVersionUID = 1L;

    TooLateException() {
      super("the lease ended before the command started");
    }
  }

  private ProcessTree(Process root, String marker, Watchdog watchdog) {
    this.root = root;
    this.marker = marker;
    this.watchdog = watchdog;
    known.add(root.toHandle());
    watchdog.watch(known);
  }

  /** Returns a warning if the marker is unreadable here, so that orphans cannot be found. */
  static Optional<String> orphanWarning() {
    if (ProcFs.isAvailable()) {
      return Optional.empty();
    }
    String remedy =
        switch (OperatingSystem.current()) {
          case LINUX -> "mount /proc for this PID namespace";
          case WINDOWS -> "use WSL";
          case MACOS, OTHER -> "use Linux";
        };
    return Optional.of(
        "warning: cannot find background jobs without /proc, so one that the command leaves can keep running under the next holder; make the command wait for its jobs, or "
            + remedy);
  }

  /**
   * @param prefix a command that executes the arguments appended to it
   * @param timeLeft the time until the watchdog kills the processes; polled on another thread
   * @throws TooLateException if no time is left once the helper processes have started
   */
  static ProcessTree start(
      ProcessBuilder command,
      List<String> prefix,
      Supplier<Duration> timeLeft,
      Consumer<String> warnings)
      throws IOException, TooLateException {
    String marker = Long.toString(UUID.randomUUID().getLeastSignificantBits() >>> 1);
    // The marker is part of the variable's name, so that a nested run keeps the outer run's marker.
    command.environment().put("_LEASEHOLD_RUN_" + marker, "1");
    Watchdog watchdog = new Watchdog(marker, timeLeft, warnings);
    // A process that sets its title overwrites its environment, but keeps its resource limits.
    // Linux no longer enforces the limit on file locks, so that one can carry the marker too.
    List<String> marking = Tools.prefix("prlimit", "--locks=" + marker + ":", "--");
    String program = command.command().getFirst();
    // Start the program without the wrapper tools if it is not executable, so that Java reports the
    // cause, or if env would mistake a name that contains = for an assignment.
    if (Tools.isExecutable(program) && !(marking.isEmpty() && program.contains("="))) {
      command.command(Stream.of(prefix, marking, command.command()).flatMap(List::stream).toList());
    }
    // Keep this check last: the steps above start processes, and a pause among them can outlast the
    // lease. A watchdog that has already fired would not guard the command either.
    if (watchdog.hasFired() || timeLeft.get().isZero()) {
      watchdog.close();
      throw new TooLateException();
    }
    try {
      return new ProcessTree(command.start(), marker, watchdog);
    } catch (IOException e) {
      watchdog.close();
      throw e;
    }
  }

  /** Records the current descendants, so that they are still known once their parents exit. */
  void track() {
    known.removeIf(process -> !ProcFs.isRunning(process));
    List<ProcessHandle> roots =
        known.stream()
            .filter(process -> process.parent().filter(known::contains).isEmpty())
            .toList();
    descendants(roots).filter(ProcFs::isRunning).forEach(known::add);
    watchdog.watch(known);
  }

  /**
   * Lists parents first. {@link ProcessHandle#descendants} scans all processes, so a call for each
   * of many orphans would delay the reaction to a signal or a lost lease.
   */
  private static Stream<ProcessHandle> descendants(List<ProcessHandle> roots) {
    if (roots.size() <= 1) {
      return roots.stream().flatMap(ProcessHandle::descendants);
    }
    Map<Optional<ProcessHandle>, List<ProcessHandle>> children =
        ProcessHandle.allProcesses().collect(Collectors.groupingBy(ProcessHandle::parent));
    List<ProcessHandle> found = new ArrayList<>(roots);
    for (int i = 0; i < found.size(); i++) {
      found.addAll(children.getOrDefault(Optional.of(found.get(i)), List.of()));
    }
    return found.stream().skip(roots.size());
  }

  private Set<ProcessHandle> findAll() {
    track();
    List<ProcessHandle> marked =
        ProcessHandle.allProcesses()
            .filter(process -> !known.contains(process))
            .filter(process -> !process.info().startInstant().orElse(jvmStart).isBefore(jvmStart))
            .filter(this::isMarked)
            .toList();
    if (known.addAll(marked)) {
      track();
    }
    return known;
  }

  /**
   * Returns whether the process carries the job's marker. A marker in the resource limits counts
   * only if this user may signal the process, because the limits of all users are readable.
   */
  private boolean isMarked(ProcessHandle process) {
    return ProcFs.read(process, "environ").contains(marker)
        || (ProcFs.read(process, "limits").contains(marker)
            && List.of("0", ProcFs.realUser(process))
                .contains(ProcFs.realUser(ProcessHandle.current())));
  }

  /** Checks whether the command has exited. */
  void poll() {
    exited = !root.isAlive();
  }

  /** Changes only in {@link #poll}, so that a signal that caused the exit is relayed first. */
  @Override
  public boolean hasExited() {
    return exited;
  }

  boolean isSuspended() {
    return ProcFs.isStopped(root.toHandle());
  }

  boolean wasKilledByWatchdog() {
    return watchdog.hasFired();
  }

  /**
   * Delivers a signal to the command, unless it has received it as a member of this process group.
   * SIGTERM goes to every process. So do other shutdown requests that the group did not receive,
   * because a shell defers its traps until its foreground child exits.
   */
  void deliver(Signal signal, boolean sentToGroup) {
    boolean toAll = signal.equals(Signal.TERM) || (signal.requestsShutdown() && !sentToGroup);
    String group = ProcFs.group(ProcessHandle.current());
    List<ProcessHandle> targets = new ArrayList<>();
    for (ProcessHandle process : signal.requestsShutdown() ? findAll() : Set.of(root.toHandle())) {
      boolean isRoot = process.equals(root.toHandle());
      boolean received = sentToGroup && ProcFs.group(process).equals(group);
      boolean isTarget = !received && (toAll || isRoot) && process.isAlive();
      if (isTarget) {
        targets.add(process);
      }
      // A child that ignores the signal, as background children ignore SIGINT, is not shutting
      // down. The command itself always counts, because it may be ignoring the signal during its
      // cleanup.
      if (signal.requestsShutdown()
          && (received || isTarget)
          && (isRoot || !ProcFs.ignoredBy(process).test(signal))) {
        shuttingDown.add(process);
      }
    }
    if (signal.equals(Signal.TERM)) {
      terminated = true;
      targets.forEach(ProcessHandle::destroy);
    } else if (!Tools.kill(Integer.toString(signal.number()), targets)) {
      // No shell could send the signal. Let the Supervisor fall back to SIGTERM, which needs none.
      shuttingDown.clear();
    }
  }

  @Override
  public boolean isShuttingDown() {
    return shuttingDown.stream().anyMatch(ProcFs::isRunning);
  }

  @Override
  public boolean hasBackgroundJobs() {
    return isAnyRunning(inCommandsSession());
  }

  /** Leaves out the arguments, which may contain secrets. */
  @Override
  public List<String> describeBackgroundJobs() {
    return findAll().stream()
        .filter(inCommandsSession())
        .map(process -> Quoted.text(nameOf(process)) + " (pid " + process.pid() + ")")
        .toList();
  }

  private static String nameOf(ProcessHandle process) {
    String name = ProcFs.name(process);
    return name.isEmpty() ? process.info().command().orElse("") : name;
  }

  /** The command shares this process's session, unless it has started its own. */
  private Predicate<ProcessHandle> inCommandsSession() {
    List<String> sessions =
        List.of(ProcFs.session(ProcessHandle.current()), Long.toString(root.pid()));
    return process -> sessions.contains(ProcFs.session(process));
  }

  @Override
  public boolean isGone() {
    return hasExited() && !isAnyRunning(_ -> true);
  }

  /** Scans twice, because a scan misses a process that forks and exits while it runs. */
  private boolean isAnyRunning(Predicate<ProcessHandle> filter) {
    if (known.stream().filter(ProcFs::isRunning).anyMatch(filter)
        || findAll().stream().anyMatch(filter)) {
      return true;
    }
    return findAll().stream().anyMatch(filter);
  }

  @Override
  public void terminate() {
    if (!terminated) {
      terminated = true;
      findAll().forEach(ProcessHandle::destroy);
    }
  }

  @Override
  public void kill() {
    findAll().forEach(ProcessHandle::destroyForcibly);
  }

  /** Returns the command's exit code, which is 128 plus the signal if one ended it. */
  int exitCode() {
    return root.exitValue();
  }

  /** Kills any remaining processes. */
  @Override
  public void close() {
    if (!known.isEmpty()) {
      kill();
    }
    watchdog.close();
  }
}
