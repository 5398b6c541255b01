package io.leasehold.lock;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.WaitMeters;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * A FIFO queue from which several waiters can proceed at once. Each waiter holds a lease with a
 * unique name, its ticket, and the tickets' fencing tokens give the order. Thread-safe.
 *
 * @param prefix the start of the tickets' names, which are a stored format
 * @param watched the start of all names that the {@link Turns} need, including the tickets
 */
record TicketQueue(Contender contender, String prefix, String watched, Supplier<Turns> turns) {

  /** Returns true if this provider knows, without a request, that a newcomer has to queue. */
  boolean divertsNewcomers() {
    QueueWatch watch = QueueWatch.find(contender.provider(), watched);
    return watch != null && watch.view().divertsNewcomers();
  }

  boolean isTicket(LeaseStatus lease) {
    return lease.name().startsWith(prefix);
  }

  /**
   * Queues a call. If its ticket is lost, it queues again at the end.
   *
   * @param request follows the prefix in the ticket's name
   * @param onTurn receives each {@linkplain Turns#turnOf turn}, and must not block
   * @return a subscription that leaves the queue when closed; the end of the call also leaves it
   */
  Subscription join(Acquisition<?> call, String request, IntConsumer onTurn) {
    Consumer<Throwable> user =
        cause ->
            call.fail(
                cause instanceof LeaseDeniedException
                    ? cause
                    : call.unavailable("its queue could not be watched: " + cause, cause));
    QueueWatch watch =
        QueueWatch.join(
            contender.provider(), watched, () -> new QueueView(prefix, turns.get()), user);
    CompletableFuture<Void> left = call.newPhase();
    var unused = left.thenRun(() -> watch.leave(user, contender.timer()));
    String name = newName(request);
    // From its turn on, the call requests a lease, and the provider counts any further wait.
    CompletableFuture<Boolean> served = new CompletableFuture<>();
    var unusedGivingUp = left.thenRun(() -> served.complete(false));
    WaitMeters.of(call.ticket(name)).countAsWaiter(prefix, served);
    IntConsumer endWait = turn -> served.complete(true);
    new Place(call, watch.view(), name, endWait.andThen(onTurn), left).takeTicket();
    return () -> left.complete(null);
  }

  /**
   * Returns a ticket name with a random id, which is truncated if the name would be too long. If
   * two names then collide, the second caller waits until the first releases its ticket.
   */
  private String newName(String request) {
    int room =
        LeaseLimits.NAME_BYTES_MAX - (prefix + request).getBytes(StandardCharsets.UTF_8).length;
    return prefix + request + contender.newId().substring(0, Math.min(room, Contender.ID_LENGTH));
  }

  private record Place(
      Acquisition<?> call,
      QueueView view,
      String name,
      IntConsumer onTurn,
      CompletableFuture<Void> left)
      implements QueueView.Waiter {

    void takeTicket() {
      call.inBackground(() -> call.take(call.ticket(name)).thenAccept(this::waitWith));
    }

    private void waitWith(Lease ticket) {
      long number = ticket.fencingToken().orElse(0);
      Runnable next = view.register(number, this);
      CompletableFuture<Void> held = call.newPhaseHolding(ticket);
      var unusedLeaving = left.thenRun(() -> held.complete(null));
      var unusedEnd =
          held.thenRun(
              () -> {
                view.unregister(number);
                call.discard(ticket);
                if (!left.isDone()) {
                  takeTicket();
                }
              });
      next.run();
    }

    @Override
    public void proceed(int turn) {
      call.onSharedThread(() -> onTurn.accept(turn));
    }

    /**
     * Triggers a watch event by acquiring and releasing a marker lease. The marker's name sorts
     * before the ticket's, so a watch that reads its initial state in pages is already past that
     * name, and reports the grant as a change.
     */
    @Override
    public void causeChange() {
      String marker = name.substring(0, name.length() - 1) + QueueView.MARKER;
      call.inBackground(() -> call.take(call.ticket(marker)).thenAccept(call::discard));
    }

    @Override
    public void reject() {
      String cause = "more than %s callers are waiting".formatted(QueueView.AHEAD_MAX);
      call.onSharedThread(() -> call.fail(call.unavailable(cause, null)));
    }
  }
}
