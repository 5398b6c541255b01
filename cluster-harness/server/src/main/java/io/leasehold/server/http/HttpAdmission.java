package io.leasehold.server.http;

import io.leasehold.Subscription;
import io.leasehold.store.member.port.admission.Throttle;
import io.leasehold.store.member.port.admission.WorkBudget;
import io.leasehold.store.protocol.Work;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Puts requests behind the port's {@link WorkBudget}. A request counts until the stages that it has
 * started are complete, even if its caller has gone. Confined to the event loop.
 *
 * <p>A caller without an identity counts as its host, separately with and without the token.
 * Callers with one identity that use a new connection for each request cannot be told apart.
 *
 * <p>Requests for {@code /status}, {@code /backup} and an owner's held lease need no budget. A
 * listing without paging always uses the budget of callers without a token, because the heap may
 * not have room for two. A scrape also waits for the encoding of listings, which shares its thread.
 */
final class HttpAdmission {

  /** After this long, an acquire that may wait is assumed to be in the lease's queue. */
  private static final Duration ENQUEUE_TIME = Duration.ofMillis(250);

  private static final AttributeKey<WorkBudget.Demand> DEMAND =
      AttributeKey.valueOf(HttpAdmission.class, "demand");

  private final HttpPort port;
  private final HttpUsage usage;
  private final WorkBudget budget;
  private final LongSupplier leases;

  HttpAdmission(HttpPort port, HttpUsage usage, PortLimits limits) {
    this.port = port;
    this.usage = usage;
    this.budget =
        new WorkBudget(limits.accounts().workMax(), limits.accounts().overload(), port::later);
    this.leases = limits.leases();
  }

  HttpUsage usage() {
    return usage;
  }

  /** Thread-safe. */
  boolean hasLateRenewals() {
    return budget.throttle().hasBacklog();
  }

  long leases() {
    return leases.getAsLong();
  }

  /** Starts renewals immediately. Their lateness lowers the budget of acquires. */
  Endpoint renewal(Endpoint endpoint) {
    return exchange -> {
      Throttle.Request request =
          budget.throttle().start(Duration.ofNanos(exchange.arrival() - port.nanos()));
      exchange.whenDone(() -> request.end(exchange.hasServedHolder()));
      exchange.run(() -> endpoint.serve(exchange));
    };
  }

  Endpoint limit(Work work, Endpoint endpoint) {
    return exchange -> run(exchange, work, () -> endpoint.serve(exchange));
  }

  /**
   * Like {@link #run}, but does not count the time that an acquire waits for its lease.
   *
   * @param reserve takes whatever else the acquire needs until the store has seen it
   */
  void acquire(
      Exchange exchange,
      Optional<WorkBudget.Ordering> ordering,
      Duration wait,
      Supplier<Subscription> reserve,
      Runnable acquire) {
    admit(
        exchange,
        Work.CALL,
        ordering,
        place -> {
          Subscription reservation = reserve.get();
          CompletableFuture<Void> seen = seenByStore(exchange, wait);
          var unusedReservation = seen.thenRun(reservation::close);
          if (!wait.isZero()) {
            var unusedPlace = seen.thenRun(place::close);
          }
          acquire.run();
        });
  }

  /** Cancels an owner's acquires that have not started. */
  void cancelAcquires(Owner owner) {
    budget.cancel(owner);
  }

  /** Reserves a hold's session and lease for an admitted acquire. Thread-safe. */
  CompletionStage<?> reserveHold(Exchange exchange, Duration wait) {
    return CompletableFuture.runAsync(
        () -> {
          if (!exchange.isDisconnected()) { // Otherwise it may already be done.
            Subscription reservation = usage.reserveHold(exchange, false);
            var _ = seenByStore(exchange, wait).thenRun(reservation::close);
          }
        },
        port);
  }

  private CompletableFuture<Void> seenByStore(Exchange exchange, Duration wait) {
    CompletableFuture<Void> seen = new CompletableFuture<>();
    exchange.whenDone(() -> seen.complete(null));
    if (!wait.isZero()) {
      exchange.whenDone(port.later(ENQUEUE_TIME, () -> seen.complete(null))::cancel);
    }
    return seen;
  }

  void run(Exchange exchange, Work work, Runnable request) {
    admit(exchange, work, Optional.empty(), _ -> request.run());
  }

  private void admit(
      Exchange exchange,
      Work work,
      Optional<WorkBudget.Ordering> ordering,
      Consumer<Subscription> start) {
    Optional<String> rejection = usage.connect(exchange);
    if (rejection.isPresent()) {
      exchange.response().putHeader("Connection", "close");
      throw exchange.overLimit(rejection.get());
    }
    Channel connection = exchange.connection();
    if (connection.attr(DEMAND).get() == null) {
      connection.attr(DEMAND).set(new WorkBudget.Demand());
    }
    port.connections().setQueued(connection, true);
    Subscription waiting =
        budget.admit(
            exchange.caller().hasToken() ? work : work.open(),
            exchange.group(),
            connection.attr(DEMAND).get(),
            ordering,
            place -> {
              port.connections().setQueued(connection, false);
              exchange.whenDone(place::close);
              exchange.run(() -> {
                if (exchange.caller().hasRemovedIdentity()) {
                  throw HttpAccess.unauthorized(exchange.response());
                }
                start.accept(place);
              });
            },
            message -> exchange.refuse(exchange.overLimit(message)));
    exchange.whenGone(waiting::close);
  }
}
