package io.leasehold.bench.peers;

import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The processes of a peer, whose logs are in one folder. Confined to one thread. */
public final class PeerProcesses implements AutoCloseable {

  /** As much heap as our own nodes have by default. */
  private static final String HEAP = "-Xmx512m";

  private static final long STOP_SECONDS_MAX = 5;

  private final Path folder;
  private final List<Process> processes = new ArrayList<>();
  private final List<Supplier<Process>> launches = new ArrayList<>();

  PeerProcesses(Path folder) {
    this.folder = folder;
  }

  /** Starts a program of the machine. */
  void start(String name, List<String> command) {
    launches.add(() -> launch(name, command));
    processes.add(launch(name, command));
  }

  /** Kills the process at this position, and returns the step that launches it again. */
  public Runnable kill(int position) {
    processes.get(position).destroyForcibly().onExit().join();
    return () -> processes.set(position, launches.get(position).get());
  }

  private Process launch(String name, List<String> command) {
    try {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(Redirect.to(folder.resolve(name + ".log").toFile()))
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot start " + command.get(0) + "; is it installed? See docs/internals/measuring.md",
          e);
    }
  }

  /** Starts a JVM that has the classes of this one, and should {@link #endWithParent()}. */
  void startJava(String name, Class<?> main, List<String> arguments) {
    List<String> command = Program.command(List.of(HEAP), main);
    command.addAll(arguments);
    start(name, command);
  }

  /** Lets this process live as long as the one that started it, whatever ends that. */
  static void endWithParent() {
    Thread watch =
        new Thread(
            () -> {
              try (InputStream in = System.in) {
                in.transferTo(OutputStream.nullOutputStream());
              } catch (IOException alsoAnEnd) {
                // Nobody is there to read.
              }
              Runtime.getRuntime().halt(0);
            },
            "parent");
    watch.start();
  }

  @Override
  public void close() {
    processes.forEach(Process::destroy);
    for (Process process : processes) {
      try {
        if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
          process.destroyForcibly();
        }
      } catch (InterruptedException e) {
        process.destroyForcibly();
        Thread.currentThread().interrupt();
      }
    }
  }
}
