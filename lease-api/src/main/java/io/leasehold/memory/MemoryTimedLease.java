package io.leasehold.memory;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A timed lease, held in a session of its own that its node does not renew. Thread-safe. */
final class MemoryTimedLease implements TimedLease {

  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Node node;
  private final String name;
  private final String owner;

  /** Guarded by the store's lock. */
  private @Nullable Session session;

  MemoryTimedLease(Node node, String name, String owner) {
    check("name", LeaseLimits.faultInName(name));
    check("owner", LeaseLimits.faultInOwner(owner));
    this.node = node;
    this.name = name;
    this.owner = owner;
  }

  @Override
  public CompletionStage<Boolean> acquire(Duration duration) {
    check("duration", LeaseLimits.faultInTtl(duration));
    return send(
        () -> {
          Session opened = rules().open(node);
          Claim claim = new Claim(opened, owner, duration.toNanos(), 1);
          boolean granted =
              rules().acquire(name, claim, false, false) instanceof StoreReply.Granted;
          if (granted) {
            session = opened;
          }
          return granted;
        },
        false);
  }

  @Override
  public CompletionStage<Boolean> expireAfter(Duration duration) {
    check("duration", LeaseLimits.faultInTtl(duration));
    return send(
        () -> {
          Optional<StoredLease> held =
              stored().filter(lease -> lease.revokedUntilNanos().isEmpty());
          held.ifPresent(lease -> rules().expireAfter(lease, duration.toNanos()));
          return held.isPresent();
        },
        false);
  }

  @Override
  public CompletionStage<Void> release() {
    return send(
            () -> {
              stored()
                  .ifPresent(
                      lease -> rules().release(name, lease.claim().session(), lease.token()));
              return true;
            },
            true)
        .thenAccept(released -> {});
  }

  private Optional<StoredLease> stored() {
    return rules().find(name).filter(lease -> lease.claim().session() == session);
  }

  private StoreRules rules() {
    return node.store().rules();
  }

  private CompletionStage<Boolean> send(Supplier<Boolean> request, boolean retryAfterTimeout) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Runnable unanswered =
        () ->
            node.later(
                () ->
                    result.completeExceptionally(
                        new LeaseIndeterminateException(
                            "Request for timed lease '" + name + "' got no response")));
    node.store()
        .run(
            () -> {
              Optional<LeaseUnavailableException> refusal = node.refusal();
              if (refusal.isPresent()) {
                node.later(() -> result.completeExceptionally(refusal.get()));
                return;
              }
              Timer.Cancellable timeout =
                  retryAfterTimeout ? node.schedule(TIMEOUT, unanswered) : () -> {};
              var unused =
                  node.send(
                      request,
                      value -> {
                        timeout.cancel();
                        node.later(() -> result.complete(value));
                      },
                      retryAfterTimeout ? null : TIMEOUT,
                      unanswered);
            });
    return result;
  }

  private static void check(String field, Optional<String> fault) {
    if (fault.isPresent()) {
      throw new InvalidLeaseArgumentException(field, fault.get());
    }
  }
}
