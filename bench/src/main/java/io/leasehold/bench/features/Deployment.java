package io.leasehold.bench.features;

import java.io.IOException;
import java.util.List;

/** A store's three members and its callers. Not thread-safe. */
interface Deployment extends AutoCloseable {

  /** Starts the processes. The caller closes the deployment in any case. */
  void start() throws IOException;

  boolean offers(Feature feature, Via via);

  /**
   * Brings the store into the state in which the trial starts.
   *
   * @param name a new name for leases and files
   */
  Trial prepare(Feature feature, Via via, int size, String name, Scope scope);

  /** Returns the running members and drivers. */
  List<ProcessHandle> processes();

  @Override
  void close();
}
