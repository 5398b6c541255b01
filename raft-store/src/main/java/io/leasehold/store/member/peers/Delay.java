package io.leasehold.store.member.peers;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The pause between two attempts of an asynchronous operation. */
public record Delay(Timer timer, Duration length) {

  public <T> CompletableFuture<T> then(Supplier<CompletableFuture<T>> attempt) {
    CompletableFuture<Void> elapsed = new CompletableFuture<>();
    var _ = timer.schedule(length, () -> elapsed.complete(null));
    return elapsed.thenCompose(_ -> attempt.get());
  }
}
