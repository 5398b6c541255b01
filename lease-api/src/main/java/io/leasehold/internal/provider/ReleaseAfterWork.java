package io.leasehold.internal.provider;

import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.text.Quoted;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The release of a lease whose work has ended while the lease was valid. If the store does not
 * confirm it, that is logged instead of thrown, because the caller would report or repeat finished
 * work. Thread-safe.
 *
 * <p>The provider retries the release, for that grant's token only. Calling {@link Lease#release()}
 * again here could release a later grant.
 */
public final class ReleaseAfterWork {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(ReleaseAfterWork.class);

  private final Lease lease;
  private final CompletableFuture<Void> response;

  private ReleaseAfterWork(Lease lease) {
    this.lease = lease;
    this.response = lease.release().toCompletableFuture();
  }

  /** Starts the release. The caller then calls either {@link #await} or {@link #ended}, once. */
  public static ReleaseAfterWork start(Lease lease) {
    return new ReleaseAfterWork(lease);
  }

  /**
   * Waits uninterruptibly until the store responds or the provider stops waiting for it.
   *
   * @throws CompletionException if a decorator fails with anything but a {@link LeaseException}
   */
  public void await() {
    try {
      // Join the provider's own stage, which completes even if all callback threads are busy.
      response.join();
    } catch (CompletionException failed) {
      logOrThrow(failed);
    }
  }

  /** Like {@link #await}, but does not block. */
  public CompletableFuture<Void> ended() {
    return response.exceptionally(failure -> {
      logOrThrow(failure);
      return null;
    });
  }

  private void logOrThrow(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    if (!(cause instanceof LeaseException)) {
      throw new CompletionException(cause);
    }
    LOGGER.log(
        System.Logger.Level.WARNING,
        "The work under lease %s has ended, but its release was not confirmed, so the next holder may have to wait for its expiry: %s"
            .formatted(Quoted.text(lease.settings().name()), cause.getMessage()));
  }
}
