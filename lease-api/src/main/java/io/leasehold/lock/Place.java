package io.leasehold.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.internal.queue.Blockers;
import io.leasehold.internal.queue.QueueView;
import io.leasehold.internal.queue.RemoteQueues;
import io.leasehold.internal.queue.Ticket;
import io.leasehold.internal.queue.Turns;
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
 * One ticket's wait in a {@link TicketQueue}. Thread-safe.
 *
 * <p>A remote client's member {@linkplain RemoteQueues reports the turn}. The rest of this class
 * serves all other providers.
 *
 * <p>A waiter first <em>follows</em> the whole queue through its provider's {@link QueueWatch}. If
 * all did so until their turn, the events would grow with the square of the waiting providers. A
 * distant waiter therefore <em>sleeps</em>: it watches only its {@linkplain Turns#blockers
 * blockers}, and reads the queue again when too few of them are left. It relies on no action of
 * other waiters, which may be dead or of another release.
 *
 * <p>A store lists by name, and names do not show the order, so each of these reads covers all the
 * tickets. There are usually two per waiter.
 *
 * @param name the ticket's name
 * @param held completes when the ticket is released or lost
 */
record Place(
    TicketQueue queue,
    Acquisition<?> call,
    String name,
    long number,
    CompletableFuture<Void> held,
    IntConsumer onTurn) {

  /** The page size of a woken waiter's listing. With more tickets, the waiter follows the queue. */
  private static final int LISTED = 500;

  void await(Lease ticket) {
    Runnable declined =
        () ->
            call.inBackground(() -> {
              follow(null);
              return completedFuture(null);
            });
    Subscription turns =
        queue.remote().follow(queue.prefix(), ticket, new Following(held, null), declined);
    var _ = held.thenRun(turns::close);
  }

  /**
   * @param ended the blocker that woke the waiter, which a lagging view may still show
   */
  private void follow(@Nullable Ticket ended) {
    if (held.isDone()) {
      return;
    }
    Contender contender = queue.contender();
    Consumer<Throwable> user = this::watchFailed;
    QueueWatch watch =
        QueueWatch.join(
            contender.provider(), queue.layout().watched(), queue.layout()::newView, user);
    CompletableFuture<Void> over = held.copy();
    Runnable next = watch.view().register(number, new Following(over, ended));
    var _ =
        over.thenRun(() -> watch.view().unregister(number))
            .thenRun(() -> watch.leave(user, contender.timer()));
    if (!over.isDone()) {
      next.run();
    }
  }

  private void sleepUntil(CompletableFuture<Ticket> blockerEnded, Ticket own) {
    var unusedEnd = held.thenRun(() -> blockerEnded.cancel(false));
    var _ =
        blockerEnded.whenComplete((ended, failure) -> {
          if (held.isDone()) {
            return;
          }
          if (failure != null) {
            watchFailed(failure);
          } else {
            call.inBackground(() -> wake(own, ended));
          }
        });
  }

  /**
   * Lists the tickets if that decides the turn, and otherwise follows the queue. Readers wake
   * together, and as followers each would receive the events of all the others.
   */
  private CompletionStage<?> wake(Ticket own, Ticket ended) {
    Turns turns = queue.layout().turns().get();
    Optional<String> conflicting = turns.conflictingRequests(own);
    if (conflicting.isEmpty()) {
      follow(ended);
      return completedFuture(null);
    }
    LeaseInspector inspector = queue.contender().provider().inspector();
    return inspector
        .listPrefix(queue.prefix() + conflicting.get(), "", LISTED)
        // A failed listing must not cost the place, and a watch retries its own reads.
        .exceptionally(_ -> null)
        .thenAccept(page -> {
          if (page == null || page.size() == LISTED || held.isDone()) {
            follow(ended);
            return;
          }
          Blockers blockers = turns.blockers(own, ahead(page));
          if (!blockers.suffice()) {
            onTurn.accept(0);
          } else {
            BlockerWatch.tryStart(queue, blockers)
                .ifPresentOrElse(next -> sleepUntil(next, own), () -> follow(ended));
          }
        });
  }

  /** Returns the earlier tickets, newest first. As in a view, a revoked one counts as ended. */
  private List<Ticket> ahead(List<LeaseStatus> leases) {
    return leases.stream()
        .filter(it -> it.fencingToken() < number && !it.revoked())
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

  /** One use of the member's or the provider's view of the queue, which ends with {@code over}. */
  private final class Following implements QueueView.Waiter {

    private final CompletableFuture<Void> over;
    private final @Nullable Ticket ended;

    Following(CompletableFuture<Void> over, @Nullable Ticket ended) {
      this.over = over;
      this.ended = ended;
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
      call.inBackground(() ->
          call.takeRetrying(call.ticket(marker), () -> !over.isDone()).thenAccept(call::discard));
    }

    @Override
    public void reject() {
      String cause = "more than %s callers are waiting".formatted(QueueView.AHEAD_MAX);
      call.onSharedThread(() -> call.fail(call.unavailable(cause, null)));
    }

    @Override
    public void sleep(Ticket own, Blockers blockers) {
      if (ended == null || !blockers.tickets().contains(ended)) {
        BlockerWatch.tryStart(queue, blockers)
            .ifPresent(blockerEnded -> {
              over.complete(null);
              sleepUntil(blockerEnded, own);
            });
      }
    }
  }
}
