package io.leasehold.store;

import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** A control group that limits the threads of a child JVM, as a container does. */
public final class ThreadLimit implements AutoCloseable {

  private final Path group;

  public ThreadLimit(String group) {
    this.group = Path.of(group);
  }

  /** Creates an empty group, or skips the test. */
  public static ThreadLimit create() throws IOException {
    Path version1 = Path.of("/sys/fs/cgroup/pids");
    Path root = Files.isDirectory(version1) ? version1 : version1.getParent();
    assumeThat(Files.isWritable(root)).as("only root can create a control group").isTrue();
    Path group = Files.createDirectory(root.resolve("leasehold-test-" + UUID.randomUUID()));
    boolean limits = Files.exists(group.resolve("pids.max"));
    if (!limits) {
      Files.delete(group);
    }
    assumeThat(limits).as("control groups cannot limit threads here").isTrue();
    return new ThreadLimit(group.toString());
  }

  public String group() {
    return group.toString();
  }

  /** Moves this JVM into the group, and allows it this many threads more than it has. */
  public void impose(int spare) throws IOException {
    Files.writeString(group.resolve("cgroup.procs"), "" + ProcessHandle.current().pid());
    int current = Integer.parseInt(Files.readString(group.resolve("pids.current")).strip());
    // Without any to spare, a thread that ends is not replaced either.
    Files.writeString(group.resolve("pids.max"), "" + (spare == 0 ? 0 : current + spare));
  }

  public void lift() throws IOException {
    Files.writeString(group.resolve("pids.max"), "max");
  }

  @Override
  public void close() throws IOException {
    Files.delete(group);
  }
}
