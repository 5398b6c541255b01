package io.leasehold.bench.compare;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** One client's read-write lock and semaphore of one name. Thread-safe. */
public interface RecipeLock {

  /** The size of the semaphore. */
  int PERMITS = 4;

  /** The requested kind of access. */
  enum Access {
    READ,
    WRITE,
    PERMIT
  }

  /**
   * Blocks until access is granted. The same thread closes the result.
   *
   * @throws TimeoutException if access was not granted within {@code maxWait}
   */
  AutoCloseable acquire(Access access, Duration maxWait) throws Exception;
}
