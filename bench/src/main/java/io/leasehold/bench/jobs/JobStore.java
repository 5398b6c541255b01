package io.leasehold.bench.jobs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/** A scheduler with its storage. The {@code peers} profile adds implementations as services. */
public interface JobStore {

  /**
   * What the instances share.
   *
   * @param address passed to {@link #connect}
   * @param stop stops any server, and waits for its exit
   */
  record Backend(String address, Runnable stop) {}

  /** One instance's scheduler, which runs until its JVM exits. */
  interface Jobs {

    /** Starts jobs that are due at each multiple of the period since 1970. */
    void start(List<String> names, Duration period, Task task);

    /** Returns once each of these jobs can run on some instance. */
    default void awaitStart(List<String> names) {}
  }

  /** The work of every job. */
  interface Task {

    /** The token is zero in a store that has none. */
    void run(String job, Instant tick, long fencingToken) throws InterruptedException;
  }

  /** The name on the command line and in the table. */
  String label();

  /** Runs in the coordinator, before the instances start. */
  Backend prepare(Path directory) throws IOException;

  /** Runs in an instance, and returns once the store serves it. */
  Jobs connect(String address, String id, Path directory);

  /** All stores on the class path, Leasehold first. */
  static List<JobStore> all() {
    List<JobStore> stores = new ArrayList<>(List.of(LeaseholdJobs.values()));
    ServiceLoader.load(JobStore.class).forEach(stores::add);
    return stores;
  }

  /** Returns the store of this name. */
  static JobStore named(String name) {
    return all().stream().filter(store -> store.label().equals(name)).findFirst().orElseThrow();
  }
}
