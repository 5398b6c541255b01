package io.leasehold.lock;

import io.leasehold.internal.provider.GrantFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The future of a scope or permit. Once the grant has arrived, an action that receives it runs even
 * if the action's stage times out first, as it may while its executor is busy. The JDK would skip
 * the action, and nothing else could release the grant. Thread-safe.
 */
final class HeldFuture<T extends HeldLease> extends GrantFuture<T> {

  /**
   * Returns a copy of an action's stage. Ending the copy skips the action only before the grant.
   */
  private <U> CompletableFuture<U> shielded(CompletableFuture<U> stage) {
    CompletableFuture<U> copy = stage.thenApply(value -> value); // copy() would keep the request
    if (copy instanceof GrantFuture<U> early) {
      early.whenEnded(() -> {
        withdrawIfAbandoned();
        if (!isDone()) {
          stage.cancel(false); // another dependent still waits for the grant
        }
      });
    }
    return copy;
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> action) {
    return shielded(super.thenApply(action));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> action) {
    return shielded(super.thenApplyAsync(action));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> action, Executor executor) {
    return shielded(super.thenApplyAsync(action, executor));
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
    return shielded(super.thenAccept(action));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
    return shielded(super.thenAcceptAsync(action));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
    return shielded(super.thenAcceptAsync(action, executor));
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> action) {
    return shielded(super.thenCompose(action));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> action) {
    return shielded(super.thenComposeAsync(action));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> action, Executor executor) {
    return shielded(super.thenComposeAsync(action, executor));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
    return shielded(super.handle(action));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action) {
    return shielded(super.handleAsync(action));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
    return shielded(super.handleAsync(action, executor));
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    return shielded(super.whenComplete(action));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
    return shielded(super.whenCompleteAsync(action));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> action, Executor executor) {
    return shielded(super.whenCompleteAsync(action, executor));
  }
}
