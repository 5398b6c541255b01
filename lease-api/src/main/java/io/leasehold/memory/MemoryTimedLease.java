package io.leasehold.memory;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.internal.provider.Arguments;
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

  private final LeaseClient client;
  private final String name;
  private final String owner;

  /** Guarded by the store's lock. */
  private @Nullable Session session;

  MemoryTimedLease(LeaseClient client, String name, String owner) {
    Arguments.check("name", LeaseLimits.faultInName(name));
    Arguments.check("owner", LeaseLimits.faultInOwner(owner));
    this.client = client;
    this.name = name;
    this.owner = owner;
  }

  @Override
  public CompletionStage<Boolean> acquire(Duration duration) {
    Arguments.check("duration", LeaseLimits.faultInTtl(duration));
    return send(
        () -> {
          Session opened = rules().open(client);
          Requester claim = new Requester(opened, owner, duration.toNanos(), 1, "");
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
    Arguments.check("duration", LeaseLimits.faultInTtl(duration));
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
    return client.store().rules();
  }

  private CompletionStage<Boolean> send(Supplier<Boolean> request, boolean retryAfterTimeout) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Runnable onNoResponse =
        () ->
            client.later(() ->
                result.completeExceptionally(
                    new LeaseIndeterminateException(
                        "Request for timed lease '" + name + "' got no response")));
    client
        .store()
        .run(() -> {
          Optional<LeaseUnavailableException> refusal = client.refusal();
          if (refusal.isPresent()) {
            client.later(() -> result.completeExceptionally(refusal.get()));
            return;
          }
          Timer.Cancellable timeout =
              retryAfterTimeout ? client.schedule(TIMEOUT, onNoResponse) : () -> {};
          var _ =
              client.send(
                  request,
                  value -> {
                    timeout.cancel();
                    client.later(() -> result.complete(value));
                  },
                  retryAfterTimeout ? null : TIMEOUT,
                  onNoResponse);
        });
    return result;
  }
}
