package io.leasehold.vertx;

import io.leasehold.Lease;
import io.leasehold.LeaseUnavailableException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A pending lock request. Either its result reaches the caller's context, or that context closes
 * first and the acquire is undone. Thread-safe.
 */
final class LockRequest implements Closeable {

  private final Lease lease;

  /** Vert.x offers close hooks only through this interface. */
  private final ContextInternal context;

  private final Promise<LeasedLock> result;
  private final AtomicBoolean settled = new AtomicBoolean();

  LockRequest(Lease lease, Context context) {
    this.lease = lease;
    this.context = (ContextInternal) context;
    this.result = this.context.promise();
  }

  Future<LeasedLock> start(Duration maxWait) {
    // Acquire first: a release by the close hook only undoes earlier acquires.
    CompletionStage<Boolean> acquired = lease.acquire(maxWait);
    if (!context.closeFuture().add(this)) {
      var _ = lease.release();
      return Future.failedFuture(cancellation());
    }
    Future.fromCompletionStage(acquired, context).onComplete(this::deliver);
    return result.future();
  }

  private void deliver(AsyncResult<Boolean> acquired) {
    if (!settled.compareAndSet(false, true)) {
      return;
    }
    context.removeCloseHook(this);
    OptionalLong token = lease.fencingToken();
    if (acquired.failed()) {
      result.fail(acquired.cause());
    } else if (acquired.result() && token.isPresent()) {
      result.complete(new LeasedLock(lease, token.getAsLong()));
    } else {
      result.fail("Timed out waiting to get lock " + lease.settings().name());
    }
  }

  @Override
  public void close(Completable<Void> completion) {
    if (settled.compareAndSet(false, true)) {
      var _ = lease.release();
      result.fail(cancellation());
    }
    completion.succeed();
  }

  private LeaseUnavailableException cancellation() {
    return new LeaseUnavailableException(
        "The Vert.x context closed before lock " + lease.settings().name() + " was granted");
  }
}
