package io.leasehold.lock;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.WaitMeters;
import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.internal.queue.RemoteQueues;
import io.leasehold.internal.queue.Turns;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A FIFO queue from which several waiters can proceed at once. Each waiter holds a lease with a
 * unique name, its ticket, and the tickets' fencing tokens give the order. Thread-safe.
 */
record TicketQueue(Contender contender, QueueLayout layout) {

  /**
   * A call's right to request a lease, which lasts while the ticket is held.
   *
   * @param slot see {@link Turns#turnOf}
   */
  record Turn(int slot, Lease ticket, BooleanSupplier lasts) {}

  /** Returns the start of the tickets' names. */
  String prefix() {
    return layout.prefix();
  }

  /** Returns true if this provider knows, without a request, that a newcomer has to queue. */
  boolean divertsNewcomers() {
    QueueWatch watch = QueueWatch.find(contender.provider(), layout.watched());
    return watch != null ? watch.view().divertsNewcomers() : remote().hasWaiters(prefix());
  }

  RemoteQueues remote() {
    return RemoteQueues.of(contender.provider().inspector());
  }

  boolean isTicket(LeaseStatus lease) {
    return lease.name().startsWith(prefix());
  }

  /**
   * Queues a call. If its ticket is lost, it queues again at the end.
   *
   * @param request follows the prefix in the ticket's name
   * @param onTurn receives each turn, and must not block
   * @return a subscription that leaves the queue when closed; the end of the call also leaves it
   */
  Subscription join(Acquisition<?> call, String request, Consumer<Turn> onTurn) {
    CompletableFuture<Void> left = call.newPhase();
    String name = newName(request);
    // From its turn on, the call requests a lease, and the provider counts any further wait.
    CompletableFuture<Boolean> served = new CompletableFuture<>();
    var unusedGivingUp = left.thenRun(() -> served.complete(false));
    WaitMeters.of(call.ticket(name)).countAsWaiter(prefix(), served);
    Consumer<Turn> endWait = _ -> served.complete(true);
    takeTicket(call, name, endWait.andThen(onTurn), left, true);
    return () -> left.complete(null);
  }

  /**
   * The watch starts only after the grant. While a busy member delays their tickets, many new
   * waiters would otherwise each be sent the events of all the others, which delays them further.
   *
   * @param first false after a lost ticket. The store may then have been down for a TTL, so a
   *     failed request is final
   */
  private void takeTicket(
      Acquisition<?> call,
      String name,
      Consumer<Turn> onTurn,
      CompletableFuture<Void> left,
      boolean first) {
    Consumer<Lease> waitWith =
        ticket -> {
          long number = ticket.fencingToken().orElse(0);
          CompletableFuture<Void> held = call.newPhaseHolding(ticket);
          var unusedLeaving = left.thenRun(() -> held.complete(null));
          var unusedEnd =
              held.thenRun(() -> {
                call.discard(ticket);
                if (!left.isDone()) {
                  takeTicket(call, name, onTurn, left, false);
                }
              });
          BooleanSupplier lasts = () -> !held.isDone() && ticket.checkAlive();
          new Place(
                  this,
                  call,
                  name,
                  number,
                  held,
                  slot -> onTurn.accept(new Turn(slot, ticket, lasts)))
              .await(ticket);
        };
    call.inBackground(() -> call.takeRetrying(call.ticket(name), () -> first).thenAccept(waitWith));
  }

  /**
   * Returns a ticket name with a random id, which is truncated if the name would be too long. If
   * two names then collide, the second caller waits until the first releases its ticket.
   */
  private String newName(String request) {
    int room =
        LeaseLimits.NAME_BYTES_MAX - (prefix() + request).getBytes(StandardCharsets.UTF_8).length;
    return prefix() + request + contender.newId().substring(0, Math.min(room, Contender.ID_LENGTH));
  }
}
