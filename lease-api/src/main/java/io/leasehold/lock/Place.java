package io.leasehold.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One call's wait in a {@link TicketQueue}. Thread-safe.
 *
 * <p>A waiter first <em>follows</em> the whole queue through its provider's {@link QueueWatch}. If
 * all did so until their turn, the events would grow with the square of the waiting providers. A
 * distant waiter therefore <em>sleeps</em>: it watches only its {@linkplain Turns#blockers
 * blockers}, and reads the queue again when one of them ends. It relies on no action of other
 * waiters, which may be dead or of another release.
 *
 * <p>A store lists by name, and names do not show the order, so each of these reads covers all the
 * tickets. There are usually two per waiter.
 *
 * @param name the ticket's name
 * @param left completes when the call leaves the queue
 */
record Place(
    TicketQueue queue,
    Acquisition<?> call,
    String name,
    IntConsumer onTurn,
    CompletableFuture<Void> left) {

  /** The page size of a woken waiter's listing. With more tickets, the waiter follows the queue. */
  private static final int LISTED = 500;

  void takeTicket() {
    call.inBackground(
        () -> {
          Following following = new Following(left, null);
          return call.take(call.ticket(name)).thenAccept(ticket -> waitWith(ticket, following));
        });
  }

  private void waitWith(Lease ticket, Following following) {
    long number = ticket.fencingToken().orElse(0);
    CompletableFuture<Void> held = call.newPhaseHolding(ticket);
    var unusedLeaving = left.thenRun(() -> held.complete(null));
    var unusedEnd =
        held.thenRun(
            () -> {
              call.discard(ticket);
              if (!left.isDone()) {
                takeTicket();
              }
            });
    following.register(number, held);
  }

  private void sleepUntil(
      CompletableFuture<Ticket> blockerEnded, Ticket own, CompletableFuture<Void> held) {
    var unusedEnd = held.thenRun(() -> blockerEnded.cancel(false));
    var unused =
        blockerEnded.whenComplete(
            (ended, failure) -> {
              if (held.isDone()) {
                return;
              }
              if (failure != null) {
                watchFailed(failure);
              } else {
                call.inBackground(() -> wake(own, ended, held));
              }
            });
  }

  /**
   * Lists the tickets if that decides the turn, and otherwise follows the queue. Readers wake
   * together, and as followers each would receive the events of all the others.
   */
  private CompletionStage<?> wake(Ticket own, Ticket ended, CompletableFuture<Void> held) {
    Turns turns = queue.turns().get();
    Runnable follow = () -> new Following(held, ended).register(own.number(), held);
    Optional<String> conflicting = turns.conflictingRequests(own);
    if (conflicting.isEmpty()) {
      return completedFuture(null).thenRun(follow);
    }
    LeaseInspector inspector = queue.contender().provider().inspector();
    return inspector
        .listPrefix(queue.prefix() + conflicting.get(), "", LISTED)
        // A failed listing must not cost the place, and a watch retries its own reads.
        .exceptionally(unavailable -> null)
        .thenAccept(
            page -> {
              if (page == null || page.size() == LISTED) {
                follow.run();
                return;
              }
              List<Ticket> blockers = turns.blockers(own, ahead(own, page));
              if (!blockers.isEmpty()) {
                BlockerWatch.tryStart(queue, blockers)
                    .ifPresentOrElse(next -> sleepUntil(next, own, held), follow);
              } else if (!held.isDone()) {
                onTurn.accept(0);
              }
            });
  }

  /** Returns the earlier tickets, newest first. As in a view, a revoked one counts as ended. */
  private List<Ticket> ahead(Ticket own, List<LeaseStatus> leases) {
    return leases.stream()
        .filter(it -> it.fencingToken() < own.number() && !it.revoked())
        .map(it -> Ticket.of(queue.prefix(), it.name(), it.owner(), it.fencingToken()))
        .filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(Ticket::number).reversed())
        .toList();
  }

  private void watchFailed(Throwable cause) {
    call.fail(
        cause instanceof LeaseDeniedException
            ? cause
            : call.unavailable("its queue could not be watched: " + cause, cause));
  }

  /** One use of the provider's watch of the whole queue. */
  private final class Following implements QueueView.Waiter {

    private final QueueView view;
    private final CompletableFuture<Void> over;
    private final @Nullable Ticket ended;

    /** Completes when the ticket is released or lost. Set before the view knows this waiter. */
    private volatile CompletableFuture<Void> held = left;

    /**
     * @param limit ends this use when it completes
     * @param ended the blocker that woke the waiter, which a lagging view may still show
     */
    Following(CompletableFuture<Void> limit, @Nullable Ticket ended) {
      Consumer<Throwable> user = Place.this::watchFailed;
      QueueWatch watch =
          QueueWatch.join(
              queue.contender().provider(),
              queue.watched(),
              () -> new QueueView(queue.prefix(), queue.turns().get()),
              user);
      this.view = watch.view();
      this.over = limit.copy();
      this.ended = ended;
      var unused = over.thenRun(() -> watch.leave(user, queue.contender().timer()));
    }

    void register(long number, CompletableFuture<Void> ticketHeld) {
      held = ticketHeld;
      Runnable next = view.register(number, this);
      var unusedLeaving = over.thenRun(() -> view.unregister(number));
      var unusedEnd = ticketHeld.thenRun(() -> over.complete(null));
      if (!over.isDone()) {
        next.run();
      }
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
      String marker = name.substring(0, name.length() - 1) + Ticket.MARKER;
      call.inBackground(() -> call.take(call.ticket(marker)).thenAccept(call::discard));
    }

    @Override
    public void reject() {
      String cause = "more than %s callers are waiting".formatted(QueueView.AHEAD_MAX);
      call.onSharedThread(() -> call.fail(call.unavailable(cause, null)));
    }

    @Override
    public void sleep(Ticket own, List<Ticket> blockers) {
      if (ended == null || !blockers.contains(ended)) {
        BlockerWatch.tryStart(queue, blockers)
            .ifPresent(
                blockerEnded -> {
                  over.complete(null);
                  sleepUntil(blockerEnded, own, held);
                });
      }
    }
  }
}
