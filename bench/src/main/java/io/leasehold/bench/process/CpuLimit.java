package io.leasehold.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A Linux control group that limits its processes' CPU time, as a container runtime does. Needs
 * root. The JVM sees the limit, and sizes its thread pools and its collector for it.
 */
public final class CpuLimit implements AutoCloseable {

  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final int PERIOD_MICROS = 100_000;

  private final Path group;

  /** Creates the group of one process. */
  public CpuLimit(String name, double cores) throws IOException {
    boolean version1 = Files.exists(ROOT.resolve("cpu/cpu.cfs_quota_us"));
    long quota = Math.round(cores * PERIOD_MICROS);
    group =
        (version1 ? ROOT.resolve("cpu") : ROOT)
            .resolve("leasehold-bench-" + ProcessHandle.current().pid() + "-" + name);
    try {
      Files.createDirectory(group);
      if (version1) {
        Files.writeString(group.resolve("cpu.cfs_quota_us"), Long.toString(quota));
      } else {
        Files.writeString(group.resolve("cpu.max"), quota + " " + PERIOD_MICROS);
      }
    } catch (IOException e) {
      close();
      throw new IOException(
          "cannot limit CPU time with the control group %s (%s); this option needs root on Linux"
              .formatted(group, e),
          e);
    }
  }

  /** Returns the prefix that runs a command in this group, under the same process id. */
  public List<String> prefix() {
    return List.of(
        "sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", group.resolve("cgroup.procs").toString());
  }

  /** Moves a running process into this group. */
  public void add(long pid) throws IOException {
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
  }

  /** Removes the group. Its processes must have ended. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(group);
  }
}
