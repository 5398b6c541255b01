package io.leasehold.harness.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A command's processes: its descendants, those that were seen as descendants earlier, and on Linux
 * all that inherited a marker variable, which finds orphans and daemons. A separate process group
 * would miss daemons and take the terminal away from the command. Not thread-safe.
 */
final class ProcessTree implements Job, AutoCloseable {

  private final Process root;
  private final String marker;
  private final Watchdog watchdog;
  private final Instant jvmStart =
      ProcessHandle.current().info().startInstant().orElse(Instant.MIN);

  /** Parents come first, so that a script is signalled before it can start its next step. */
  private final Set<ProcessHandle> known = new LinkedHashSet<>();

  private ProcessTree(Process root, String marker, Watchdog watchdog) {
    this.root = root;
    this.marker = marker;
    this.watchdog = watchdog;
    known.add(root.toHandle());
    watchdog.watch(known);
  }

  static ProcessTree start(ProcessBuilder command, Consumer<String> warnings) throws IOException {
    // The id is in the name, so that a nested run keeps the outer marker.
    String marker = "_LEASEHOLD_RUN_" + UUID.randomUUID().toString().replace("-", "");
    command.environment().put(marker, "1");
    Watchdog watchdog = new Watchdog(marker, warnings);
    try {
      return new ProcessTree(command.start(), marker, watchdog);
    } catch (IOException e) {
      watchdog.close();
      throw e;
    }
  }

  /** Records the current descendants, so that they are still known once their parents exit. */
  void track() {
    known.removeIf(process -> !isRunning(process));
    for (ProcessHandle process : List.copyOf(known)) {
      if (process.parent().filter(known::contains).isEmpty()) {
        process.descendants().filter(ProcessTree::isRunning).forEach(known::add);
      }
    }
    watchdog.watch(known);
  }

  private Set<ProcessHandle> findAll() {
    track();
    List<ProcessHandle> marked =
        ProcessHandle.allProcesses()
            .filter(process -> !known.contains(process))
            .filter(process -> !process.info().startInstant().orElse(jvmStart).isBefore(jvmStart))
            .filter(process -> procFile(process, "environ").contains(marker))
            .toList();
    if (known.addAll(marked)) {
      track();
    }
    return known;
  }

  /** Java reports a zombie as alive, and a container without an init process never reaps it. */
  static boolean isRunning(ProcessHandle process) {
    String status = procFile(process, "status");
    return process.isAlive()
        && !(status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n"));
  }

  private static String procFile(ProcessHandle process, String name) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), name), ISO_8859_1);
    } catch (IOException e) {
      return ""; // the process has exited or is another user's, or this is not Linux
    }
  }

  @Override
  public boolean hasExited() {
    return !root.isAlive();
  }

  /** Scans twice, because a scan misses a process that forks and exits while it runs. */
  @Override
  public boolean isGone() {
    if (!hasExited() || known.stream().anyMatch(ProcessTree::isRunning) || !findAll().isEmpty()) {
      return false;
    }
    return findAll().isEmpty();
  }

  @Override
  public void terminate() {
    findAll().forEach(ProcessHandle::destroy);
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
