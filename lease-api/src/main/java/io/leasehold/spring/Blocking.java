package io.leasehold.spring;

/** A blocking call that is safe to retry after an interrupt. */
@FunctionalInterface
interface Blocking {

  boolean call() throws InterruptedException;

  /** Retries the call after each interrupt, and restores the interrupt status at the end. */
  static boolean uninterruptibly(Blocking blocking) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return blocking.call();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
