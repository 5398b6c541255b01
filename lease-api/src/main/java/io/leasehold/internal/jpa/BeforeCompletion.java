package io.leasehold.internal.jpa;

import jakarta.transaction.Synchronization;

/** Runs a task inside a commit. If the task throws, the transaction rolls back. */
record BeforeCompletion(Runnable task) implements Synchronization {

  @Override
  public void beforeCompletion() {
    task.run();
  }

  @Override
  public void afterCompletion(int status) {}
}
