package io.leasehold.bench.peers;

import io.leasehold.harness.process.Processes;
import io.leasehold.harness.process.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The processes of a peer, whose logs are in one folder. Confined to one thread. */
public final class PeerProcesses implements AutoCloseable {

  /** As much heap as our own nodes have by default. */
  private static final String HEAP = "-Xmx512m";

  private final Path folder;
  private final Processes processes = new Processes(Duration.ofMinutes(1));
  private final List<String> names = new ArrayList<>();
  private final List<Program> programs = new ArrayList<>();

  PeerProcesses(Path folder) {
    this.folder = folder;
  }

  /** Starts a program of the machine. */
  void start(String name, Program program) {
    names.add(name);
    programs.add(program.logTo(folder.resolve(name + ".log")));
    processes.start(name, program);
  }

  /** Kills the process at this position, and returns the step that launches it again. */
  public Runnable kill(int position) {
    processes.get(names.get(position)).kill();
    return () -> processes.start(names.get(position), programs.get(position));
  }

  /** Starts a JVM that has the classes of this one, and should halt with its parent. */
  void startJava(String name, Class<?> main, List<String> arguments) {
    start(name, Program.java(main, arguments).options(HEAP));
  }

  @Override
  public void close() {
    processes.close();
  }
}
