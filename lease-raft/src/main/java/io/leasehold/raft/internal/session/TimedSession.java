package io.leasehold.raft.internal.session;

import static java.util.stream.Collectors.toUnmodifiableMap;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ProposeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A store session for one timed lease. It sends no heartbeats, so the lease expires one TTL after
 * the last batch. Batches are retried under the same sequence number; the store applies each once.
 * Confined to the strand, where its futures complete.
 */
public final class TimedSession {

  /**
   * The cap on the session's TTL. It matters only without a lease, because the store never expires
   * a session that holds one.
   */
  private static final Duration TTL_MAX = Duration.ofMinutes(1);

  private final ClientRuntime runtime;
  private final Transport transport;
  private final SessionId id;
  private final Duration ttl;
  private final Load load;
  private long sequence;

  /**
   * Decides how soon a batch is retried.
   *
   * @param inBurst whether many calls of the client's timed leases are pending
   * @param budget the time after which a response is too late for its caller
   */
  public record Load(BooleanSupplier inBurst, Duration budget) {

    /** A burst slows the store down, and early retries would double its work. */
    private static final Duration BURST_TIMEOUT = Duration.ofMillis(1_500);

    Duration attemptTimeout() {
      return inBurst.getAsBoolean() && budget.compareTo(BURST_TIMEOUT.multipliedBy(3)) >= 0
          ? BURST_TIMEOUT
          : RetriedBatch.ATTEMPT_TIMEOUT;
    }
  }

  /**
   * @param needed how long the session must outlive its last batch
   */
  public TimedSession(
      ClientRuntime runtime, Transport transport, SessionId id, Duration needed, Load load) {
    this.runtime = runtime;
    this.transport = transport;
    this.id = id;
    this.load = load;
    this.ttl = needed.compareTo(TTL_MAX) < 0 ? needed : TTL_MAX;
  }

  /** Opens the session, retrying while it is still wanted. */
  public CompletableFuture<Void> open(BooleanSupplier wanted) {
    return request(List.of(new Command.OpenSession(transport.node(), ttl.toNanos())), wanted)
        .thenAccept(reply -> {
          if (reply.status() != BatchReply.Status.APPLIED) {
            throw new LeaseUnavailableException(
                "The store rejected a session for a timed lease; its session limit may be reached");
          }
          sequence = reply.index();
        });
  }

  /**
   * Sends a batch, retrying until the store responds or the provider closes.
   *
   * @param commands must differ from each other
   * @return the reply to each command; empty if the session has expired
   */
  public CompletableFuture<Map<Command, Reply>> send(Command... commands) {
    List<Command> sent = List.of(commands);
    return request(sent, () -> true).thenApply(batch -> byCommand(sent, batch.replies()));
  }

  private static Map<Command, Reply> byCommand(List<Command> commands, List<Reply> replies) {
    return IntStream.range(0, replies.size())
        .boxed()
        .collect(toUnmodifiableMap(commands::get, replies::get));
  }

  /** Ends the session and releases its lease. */
  public CompletableFuture<?> close() {
    return send(new Command.CloseSession());
  }

  private CompletableFuture<BatchReply> request(List<Command> commands, BooleanSupplier wanted) {
    Batch batch = Batch.of(id, ++sequence, commands);
    return RetriedBatch.send(
            runtime,
            attempt -> propose(batch, attempt),
            () -> !runtime.isClosing() && wanted.getAsBoolean(),
            load::attemptTimeout)
        .thenApply(reply -> reply.orElseThrow(TimedSession::unconfirmed));
  }

  private CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    if (transport.pauseNanos() > 0 && batch.commands().stream().anyMatch(TimedSession::addsUsage)) {
      return CompletableFuture.failedFuture(
          new ProposeException("the member is overloaded", true, null));
    }
    // A shared entry goes only to the known leader, which is outdated on a blocked member. A retry
    // in its own entry also tries the other members, but those of a burst would flood the log.
    return attempt == 0 || load.inBurst().getAsBoolean()
        ? transport.proposeCombined(batch, attempt)
        : transport.propose(batch, attempt);
  }

  private static boolean addsUsage(Command command) {
    CommandKind.Usage usage = CommandKind.of(command).usage();
    return usage == CommandKind.Usage.ADDS_CLAIM || usage == CommandKind.Usage.ADDS_SESSION;
  }

  /**
   * Returns the failure for a batch whose retries have stopped. It names the close as the cause,
   * because in every other case no caller is waiting any more.
   */
  private static LeaseIndeterminateException unconfirmed() {
    return new LeaseIndeterminateException(
        "Request for a timed lease was not confirmed: " + ClientRuntime.CLOSED);
  }
}
