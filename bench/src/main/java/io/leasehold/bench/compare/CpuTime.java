package io.leasehold.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The CPU time of a set of processes, in seconds.
 *
 * @param total user and system time of all threads
 * @param compiler the part used by HotSpot's compiler threads
 */
public record CpuTime(double total, double compiler) {

  private static final double TICKS_PER_SECOND = 100;

  /** Positions of user time in a stat file, counted from after the name. System time follows. */
  private static final int OWN = 11;

  private static final int CHILDREN = 13;

  /** Returns the seconds of this process' descendants that have ended and been waited for. */
  public static double ofEndedChildren() throws IOException {
    return seconds(Path.of("/proc/self"), CHILDREN);
  }

  private static double seconds(Path task, int field) throws IOException {
    String stat = Files.readString(task.resolve("stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[field]) + Long.parseLong(fields[field + 1])) / TICKS_PER_SECOND;
  }

  public CpuTime plus(CpuTime other) {
    return new CpuTime(total + other.total, compiler + other.compiler);
  }

  public CpuTime minus(CpuTime earlier) {
    return new CpuTime(total - earlier.total, compiler - earlier.compiler);
  }

  /**
   * Reads {@code /proc}. Fails once a process has exited, so a degraded cluster is not measured.
   */
  public static final class Meter {
    private final List<Path> processes = new ArrayList<>();
    private final List<Path> compilers = new ArrayList<>();

    public void add(long pid) throws IOException {
      Path process = Path.of("/proc", Long.toString(pid));
      processes.add(process);
      try (Stream<Path> threads = Files.list(process.resolve("task"))) {
        threads.filter(Meter::isCompiler).forEach(compilers::add);
      }
    }

    public CpuTime read() throws IOException {
      return new CpuTime(seconds(processes), seconds(compilers));
    }

    private static boolean isCompiler(Path thread) {
      try {
        return Files.readString(thread.resolve("comm")).contains(" CompilerThre");
      } catch (IOException threadExited) {
        return false;
      }
    }

    private static double seconds(List<Path> tasks) throws IOException {
      double sum = 0;
      for (Path task : tasks) {
        if (!Files.exists(task)) {
          throw new IOException("process " + task.getFileName() + " exited");
        }
        sum += CpuTime.seconds(task, OWN);
      }
      return sum;
    }
  }
}
