package io.leasehold.memory;

import io.leasehold.LeaseException;
import io.leasehold.internal.provider.Recipients;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Completes the futures that wait for an acquire: its callers, and the releases that undo it. Only
 * the first outcome counts. Guarded by the store's lock.
 */
final class AcquireCallers {

  private final LeaseClient client;
  private final List<CompletableFuture<Boolean>> callers;
  private final List<CompletableFuture<Void>> releases;
  private boolean completed;

  AcquireCallers(
      LeaseClient client,
      List<CompletableFuture<Boolean>> callers,
      List<CompletableFuture<Void>> releases) {
    this.client = client;
    this.callers = List.copyOf(callers);
    this.releases = List.copyOf(releases);
  }

  boolean isCompleted() {
    return completed;
  }

  /** Returns the releases to perform if the acquire succeeds. */
  List<CompletableFuture<Void>> releases() {
    return releases;
  }

  /**
   * Completes the callers with true. The releases remain pending.
   *
   * @param recipients tracks all deliveries of the grant
   * @param allHaveLeft runs outside the lock if every recipient cancelled before delivery
   */
  void granted(Recipients recipients, Runnable allHaveLeft) {
    completed = true;
    recipients.expect(callers.size());
    for (CompletableFuture<Boolean> caller : callers) {
      client.later(() -> {
        recipients.told(caller.complete(true));
        if (recipients.haveLeft()) {
          allHaveLeft.run();
        }
      });
    }
  }

  /** Completes the callers with false, and the releases normally. */
  void refused() {
    if (!completed) {
      completed = true;
      callers.forEach(caller -> client.later(() -> caller.complete(false)));
      releases.forEach(done -> client.later(() -> done.complete(null)));
    }
  }

  /** Fails the callers, and completes the releases normally. */
  void failed(LeaseException why) {
    if (!completed) {
      completed = true;
      callers.forEach(caller -> client.later(() -> caller.completeExceptionally(why)));
      releases.forEach(done -> client.later(() -> done.complete(null)));
    }
  }
}
