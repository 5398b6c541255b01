package io.leasehold.raft.internal.remote;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.queue.TurnListener;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Turn;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the member for the turns of this client's tickets, and again whenever one may have been
 * missed. Confined to the strand, except for {@link #follow} and {@link #hasWaiters}. Listeners run
 * on the callback executor.
 */
final class QueueTurns {

  private static final QueuedLogger LOG = QueuedLogger.of(QueueTurns.class);

  private static final Duration RETRY = Duration.ofMillis(500);

  private static final int FAILURES_BEFORE_WARNING = 10;

  /** How long the member's report of waiters counts. */
  private static final long REPORT_NANOS = 1_000_000_000L;

  /**
   * How long it still counts while a request is unanswered. A stalled member's clients must not
   * fill the queue with waiters that cannot learn of their turn.
   */
  private static final long UNANSWERED_NANOS = 100_000_000L;

  private final ClientRuntime runtime;
  private final ReadQueue reads;
  private final Map<Long, Waiter> byTicket = new LinkedHashMap<>();

  /** The time until which each queue counts as having waiters. */
  private final Map<String, Long> reportEnds = new ConcurrentHashMap<>();

  private long purgedNanos;

  QueueTurns(ClientRuntime runtime, ReadQueue reads) {
    this.runtime = runtime;
    this.reads = reads;
    this.purgedNanos = runtime.nowNanos();
  }

  /** See {@link Transport#follow}. */
  Subscription follow(Transport.Ticket ticket, TurnListener listener, Runnable declined) {
    Waiter waiter = new Waiter(ticket, listener, declined);
    runtime.run(() -> {
      byTicket.put(ticket.token(), waiter);
      waiter.ask();
    });
    return () -> {
      waiter.unsubscribed = true;
      runtime.run(waiter::end);
    };
  }

  boolean hasWaiters(String queue) {
    Long end = reportEnds.get(queue);
    return end != null && runtime.nowNanos() - end < 0;
  }

  boolean isWaiting() {
    return !byTicket.isEmpty();
  }

  /** Repeats all requests, because the member has forgotten them or is another one. */
  void askAgain() {
    List.copyOf(byTicket.values()).forEach(Waiter::ask);
  }

  void pushed(Turn turn) {
    Waiter waiter = byTicket.get(turn.getTicket());
    if (waiter != null) {
      waiter.receive(turn);
    }
  }

  private void reported(String queue, boolean hasWaiters) {
    long now = runtime.nowNanos();
    if (now - purgedNanos > REPORT_NANOS) {
      purgedNanos = now;
      reportEnds.values().removeIf(end -> now - end >= 0);
    }
    reportEnds.compute(queue, (_, _) -> hasWaiters ? now + REPORT_NANOS : null);
  }

  private final class Waiter {
    private final Transport.Ticket ticket;
    private final TurnListener listener;
    private final Runnable declined;
    private Timer.Cancellable retry = () -> {};
    private boolean hadTurn;
    private long failures;

    /** Only the response to the latest request counts, and none after the end. */
    private long round;

    /** Set by the closing thread, so that a queued callback reports no turn. */
    private volatile boolean unsubscribed;

    Waiter(Transport.Ticket ticket, TurnListener listener, Runnable declined) {
      this.ticket = ticket;
      this.listener = listener;
      this.declined = declined;
    }

    void ask() {
      retry.cancel();
      long thisRound = ++round;
      long latest = runtime.nowNanos() + UNANSWERED_NANOS;
      reportEnds.computeIfPresent(ticket.queue(), (_, end) -> end - latest < 0 ? end : latest);
      Read.Builder query =
          Read.newBuilder()
              .setFollow(
                  Read.Follow.newBuilder().setQueue(ticket.queue()).setTicket(ticket.token()));
      runtime.continueWith(
          reads.submit(Transport.Barrier.at(ticket.grantedIndex()), query, Response::getFollowed),
          (followed, failure) -> {
            if (round != thisRound) {
              return;
            }
            if (followed == null) {
              logFailure(failure);
              retry = runtime.after(RETRY, this::ask);
            } else if (!followed) {
              end();
              notifyListener(declined);
            } else if (!hadTurn) {
              reported(ticket.queue(), true);
            }
          });
    }

    private void logFailure(@Nullable Throwable failure) {
      if (++failures == FAILURES_BEFORE_WARNING) {
        LOG.warn(
            "A waiter of {} cannot ask for its turn, and delays later waiters until it can: {}",
            Quoted.text(ticket.queue()),
            failure == null ? "" : Futures.unwrap(failure).getMessage());
      } else {
        LOG.debug("A waiter could not ask for its turn; retrying", failure);
      }
    }

    void receive(Turn turn) {
      hadTurn = true;
      reported(ticket.queue(), turn.getOthersWait());
      notifyListener(
          turn.getRejected() ? listener::reject : () -> listener.proceed(turn.getSlot()));
    }

    private void notifyListener(Runnable step) {
      runtime.callback(() -> {
        if (!unsubscribed) {
          step.run();
        }
      });
    }

    void end() {
      round++;
      retry.cancel();
      byTicket.remove(ticket.token(), this);
    }
  }
}
