package io.leasehold.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.Arguments;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs asynchronous work from a grant to its release. The grant never passes through the result, so
 * a caller that drops the result cannot leak it. Thread-safe.
 */
final class Span {

  private Span() {}

  /** See {@link LeaseScope#use}. */
  static <H extends HeldLease, T extends @Nullable Object> CompletableFuture<T> run(
      CompletionStage<H> acquisition, Function<? super H, ? extends CompletionStage<T>> work) {
    Arguments.checkNotNull("acquisition", acquisition);
    CompletableFuture<T> result = new CompletableFuture<>();
    // Any other stage might not reach the recipe, and cancelling it would drop its later grant.
    if (acquisition instanceof HeldFuture<H> request) {
      var unusedWithdrawal = result.whenComplete((_, _) -> request.cancel(false));
    }
    try {
      Arguments.checkNotNull("work", work);
    } catch (RuntimeException invalid) {
      result.completeExceptionally(invalid);
      var _ = acquisition.thenAccept(HeldLease::release);
      throw invalid;
    }
    var _ =
        acquisition.whenComplete((held, failure) -> {
          if (failure != null) {
            result.completeExceptionally(Futures.unwrap(failure));
          } else if (result.isDone()) {
            var unusedRelease = held.release();
          } else {
            workAndRelease(held, work, result);
          }
        });
    return result;
  }

  private static <H extends HeldLease, T extends @Nullable Object> void workAndRelease(
      H held, Function<? super H, ? extends CompletionStage<T>> work, CompletableFuture<T> result) {
    // Not thenCompose, because some frameworks' stages do not support toCompletableFuture().
    CompletableFuture<T> ended = new CompletableFuture<>();
    try {
      Optional<HeldLease.Grant> lost = held.firstLost(); // also if its stage was used before
      if (lost.isPresent()) {
        throw new LockLostException(lost.get().name(), lost.get().token());
      }
      CompletionStage<T> stage = work.apply(held);
      Arguments.checkNotNull("the work's stage", stage);
      var _ = stage.whenComplete((value, failure) -> complete(ended, value, failure));
    } catch (Throwable failure) { // other JVM languages throw checked exceptions, too
      ended.completeExceptionally(failure);
    }
    var _ =
        ended.whenComplete((value, failure) -> {
          var unusedRelease =
              completedFuture(held)
                  .thenCompose(HeldLease::release)
                  .whenComplete(
                      (_, ofRelease) -> complete(result, value, first(failure, ofRelease)));
        });
  }

  /** Combines two failures as try-with-resources does. */
  private static @Nullable Throwable first(
      @Nullable Throwable ofWork, @Nullable Throwable ofRelease) {
    if (ofWork != null && ofRelease != null) {
      ofWork.addSuppressed(Futures.unwrap(ofRelease));
    }
    return ofWork != null ? ofWork : ofRelease;
  }

  private static <T extends @Nullable Object> void complete(
      CompletableFuture<T> future, T value, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(value);
    } else {
      future.completeExceptionally(Futures.unwrap(failure));
    }
  }
}
