package io.leasehold.harness.process;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Named child processes, which are killed on close or when this JVM exits. Thread-safe. */
public final class Processes implements AutoCloseable {

  private final Duration limit;
  private final Map<String, ChildProcess> latest = new LinkedHashMap<>();
  private final Thread killAtExit = new Thread(this::killAll, "kill-at-exit");

  /** Creates an empty group, with the timeout of each wait for a line or an exit. */
  public Processes(Duration limit) {
    this.limit = limit;
    Runtime.getRuntime().addShutdownHook(killAtExit);
  }

  /** Starts a program. An earlier process of that name must have exited. */
  public synchronized ChildProcess start(String name, Program program) {
    if (isRunning(name)) {
      throw new IllegalStateException(name + " is already running");
    }
    ChildProcess process = program.start(name, limit);
    latest.put(name, process);
    return process;
  }

  /** Returns the current or most recent process of a name. */
  public synchronized ChildProcess get(String name) {
    ChildProcess process = latest.get(name);
    if (process == null) {
      throw new IllegalArgumentException(name + " was never started");
    }
    return process;
  }

  public synchronized boolean isRunning(String name) {
    return latest.containsKey(name) && get(name).isAlive();
  }

  /** Returns the running processes, in the order in which their names were first used. */
  public synchronized List<ChildProcess> running() {
    return latest.values().stream().filter(ChildProcess::isAlive).toList();
  }

  /** Kills all processes, and waits for their exits. Idempotent. */
  public void killAll() {
    running().forEach(ChildProcess::kill);
  }

  @Override
  public void close() {
    killAll();
    try {
      Runtime.getRuntime().removeShutdownHook(killAtExit);
    } catch (IllegalStateException exiting) {
      // The JVM is shutting down. The hook will find no process left to kill.
    }
  }
}
