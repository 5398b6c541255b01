package io.leasehold.memory;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.text.DurationText;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The view of the store from one node. Thread-safe. */
final class MemoryInspector implements LeaseInspector {

  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final String TIMED_OUT =
      "the store did not respond within " + DurationText.of(LIMIT);

  private final LeaseClient client;

  MemoryInspector(LeaseClient client) {
    this.client = client;
  }

  @Override
  public CompletionStage<List<LeaseStatus>> list() {
    return ask(
        () -> client.store().rules().all().stream().map(this::status).toList(),
        () -> new LeaseUnavailableException(TIMED_OUT));
  }

  @Override
  public CompletionStage<List<LeaseStatus>> listPrefix(String prefix, String after, int limit) {
    Arguments.check("prefix", LeaseLimits.faultInPrefix(prefix));
    LeaseInspector.checkPage(after, limit);
    return ask(
        () -> client.store().rules().page(prefix, after, limit).stream().map(this::status).toList(),
        () -> new LeaseUnavailableException(TIMED_OUT));
  }

  @Override
  public CompletionStage<Optional<LeaseStatus>> find(String name) {
    requireName(name);
    return ask(
        () -> client.store().rules().find(name).map(this::status),
        () -> new LeaseUnavailableException(TIMED_OUT));
  }

  @Override
  public Subscription watch(String name, Consumer<LeaseEvent> observer) {
    return startWatch(NameFilter.name(name), observer);
  }

  @Override
  public Subscription watchAll(Consumer<LeaseEvent> observer) {
    return watchPrefix("", observer);
  }

  @Override
  public Subscription watchPrefix(String prefix, Consumer<LeaseEvent> observer) {
    return startWatch(NameFilter.prefix(prefix), observer);
  }

  @Override
  public CompletionStage<Boolean> revoke(String name, long expectedToken, String reason) {
    return revoke(name, expectedToken, reason, false);
  }

  @Override
  public CompletionStage<Boolean> revokeUnsafely(String name, long expectedToken, String reason) {
    return revoke(name, expectedToken, reason, true);
  }

  private CompletionStage<Boolean> revoke(
      String name, long expectedToken, String reason, boolean unsafe) {
    requireName(name);
    Arguments.check("reason", LeaseLimits.faultInReason(reason));
    return ask(
        () -> client.store().rules().revoke(name, expectedToken, reason, unsafe),
        () -> new LeaseIndeterminateException(TIMED_OUT));
  }

  private Subscription startWatch(NameFilter filter, Consumer<LeaseEvent> observer) {
    Arguments.checkNotNull("observer", observer);
    Watch watch = new Watch(client, filter, observer);
    client.store().run(() -> client.add(watch));
    return watch;
  }

  private <R> CompletionStage<R> ask(Supplier<R> request, Supplier<LeaseException> timedOut) {
    CompletableFuture<R> result = new CompletableFuture<>();
    client.store().run(() -> ask(request, timedOut, result));
    return result;
  }

  private <R> void ask(
      Supplier<R> request, Supplier<LeaseException> timedOut, CompletableFuture<R> result) {
    Optional<LeaseUnavailableException> refusal = client.refusal();
    if (refusal.isPresent()) {
      client.later(() -> result.completeExceptionally(refusal.get()));
      return;
    }
    Timer.Cancellable unusedWithdrawal =
        client.send(
            request,
            value -> client.later(() -> result.complete(value)),
            LIMIT,
            () -> client.later(() -> result.completeExceptionally(timedOut.get())));
  }

  private LeaseStatus status(StoredLease lease) {
    return new LeaseStatus(
        lease.name(),
        lease.claim().owner(),
        lease.claim().session().client().name(),
        lease.token(),
        Duration.ofNanos(lease.claim().ttlNanos()),
        Duration.ofNanos(Math.max(0, lease.expiryNanos() - client.nanos())),
        lease.queue().size(),
        lease.revokedUntilNanos().isPresent(),
        lease.claim().value());
  }

  private static void requireName(String name) {
    Arguments.check("name", LeaseLimits.faultInName(name));
  }
}
