package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;
import static java.util.function.Predicate.not;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The store's deterministic state machine. Immutable; results depend only on the arguments.
 *
 * <p>This class handles batches and sessions, {@link LeaseRules} the lease commands, {@link
 * CheckpointRules} the checkpoints, and {@link Grants} the start and end of grants.
 */
public final class LeaseMachine {

  private static final List<Reply> OPENED = List.of(new Reply.SessionOpened());

  private final Limits limits;

  public LeaseMachine(Limits limits) {
    this.limits = requireNonNull(limits, "limits");
  }

  /**
   * Applies one entry. A valid stamp advances lease time, which never decreases.
   *
   * @param table the state after all earlier entries
   * @return the reply, table changes and events
   */
  public Outcome apply(LeaseView table, Batch batch, Entry entry) {
    EntryOutcome outcome = applyAll(table, List.of(batch), entry);
    return new Outcome(outcome.replies().getFirst(), outcome.changes(), outcome.events());
  }

  /**
   * Applies one entry with the batches of several sessions: renews all sessions, executes all
   * commands in order, and then replies. Each reply therefore covers the whole entry, including the
   * effects of other batches on its session (correctness.md, P22).
   *
   * @throws IllegalArgumentException if a session has more than one batch
   */
  public EntryOutcome applyAll(LeaseView table, List<Batch> batches, Entry entry) {
    Transaction transaction = new Transaction(table, entry);
    Grants grants = new Grants(transaction, limits);
    LeaseRules rules = new LeaseRules(transaction, limits, grants);
    CheckpointRules checkpoints = new CheckpointRules(transaction, limits);
    Set<SessionId> sessions = new HashSet<>();
    List<Step> steps = new ArrayList<>(batches.size());
    for (Batch batch : batches) {
      if (batch.origin().isPresent() && !sessions.add(batch.origin().get().session())) {
        throw new IllegalArgumentException("a session has two batches: " + batch.origin().get());
      }
      steps.add(admit(transaction, grants, batch, entry));
    }
    for (Step step : steps) {
      step.execute(rules, checkpoints);
    }
    List<BatchReply> replies = new ArrayList<>(steps.size());
    for (Step step : steps) {
      replies.add(step.reply(transaction, entry));
    }
    return transaction.outcome(replies);
  }

  /** The remaining work for an admitted batch. */
  private interface Step {

    default void execute(LeaseRules rules, CheckpointRules checkpoints) {}

    BatchReply reply(Transaction transaction, Entry entry);
  }

  private static Step answered(BatchReply reply) {
    return (_, _) -> reply;
  }

  private Step admit(Transaction transaction, Grants grants, Batch batch, Entry entry) {
    if (batch.commands().size() > limits.commandsPerBatch()) {
      return withoutEffect(BatchReply.Status.REFUSED, entry);
    }
    return batch.origin().isPresent()
        ? admitSessionBatch(transaction, grants, batch, batch.origin().get(), entry)
        : new LeaderStep(batch, new ArrayList<>());
  }

  private Step admitSessionBatch(
      Transaction transaction, Grants grants, Batch batch, Batch.Origin origin, Entry entry) {
    Optional<Session> known = transaction.session(origin.session());
    if (known.isEmpty()) {
      return batch.opensSession()
          ? open(transaction, (Command.OpenSession) batch.commands().getFirst(), origin, entry)
          : withoutEffect(BatchReply.Status.SESSION_UNKNOWN, entry);
    }
    Session session = known.get();
    if (session.isClosed()) {
      return withoutEffect(BatchReply.Status.SESSION_UNKNOWN, entry);
    }
    if (origin.sequence() > session.sequence()) {
      return batch.abandonsSession()
          ? abandon(transaction, session, entry)
          : renew(transaction, grants, batch, session, origin.sequence());
    }
    BatchReply last = transaction.lastReply(session.id()).orElseThrow();
    if (last.replies().equals(OPENED)) {
      // Only the opening batch can be a retry here. Any other was sent before a delayed duplicate
      // reopened the session, and must not be applied again.
      return batch.opensSession()
          ? answered(last)
          : withoutEffect(BatchReply.Status.SESSION_UNKNOWN, entry);
    }
    return origin.sequence() == session.sequence()
        ? answered(last)
        : withoutEffect(BatchReply.Status.STALE, entry);
  }

  private static Step renew(
      Transaction transaction, Grants grants, Batch batch, Session session, long sequence) {
    List<Event> news = new ArrayList<>(transaction.news(session.id()));
    if (!news.isEmpty()) {
      transaction.putNews(session.id(), List.of());
    }
    transaction.put(session.renewed(transaction.leaseTimeNanos(), sequence).withNewsLost(false));

    grants.reportTo(session.id(), news);
    return new SessionStep(batch, session, news, new ArrayList<>(batch.commands().size()));
  }

  private record SessionStep(Batch batch, Session session, List<Event> news, List<Reply> replies)
      implements Step {

    @Override
    public void execute(LeaseRules rules, CheckpointRules checkpoints) {
      for (Command command : batch.commands()) {
        replies.add(apply(rules, checkpoints, command, session));
      }
    }

    @Override
    public BatchReply reply(Transaction transaction, Entry entry) {
      Optional<Session> after = transaction.session(session.id()).filter(not(Session::isClosed));
      BatchReply reply =
          new BatchReply(
              BatchReply.Status.APPLIED,
              entry.index(),
              news,
              session.newsLost(),
              replies,
              after.map(Session::heldDigest).orElse(0L));
      after.ifPresent(open -> transaction.putLastReply(open.id(), reply));
      return reply;
    }
  }

  private static Step abandon(Transaction transaction, Session session, Entry entry) {
    transaction.put(session.closed());
    transaction.putNews(session.id(), List.of());
    List<Reply> closed = List.of(new Reply.SessionClosed());
    return answered(
        new BatchReply(BatchReply.Status.APPLIED, entry.index(), List.of(), false, closed, 0));
  }

  private record LeaderStep(Batch batch, List<Reply> replies) implements Step {

    @Override
    public void execute(LeaseRules rules, CheckpointRules checkpoints) {
      for (Command command : batch.commands()) {
        Reply reply = new Reply.Decided();
        switch (command) {
          case Command.Expire expire -> rules.expire(expire);
          case Command.ExpireSession expire -> rules.expireSession(expire.session());
          case Command.OpenGate _ -> checkpoints.openGate();
          default -> reply = new Reply.Refused("a batch without a session may only expire");
        }
        replies.add(reply);
      }
    }

    @Override
    public BatchReply reply(Transaction transaction, Entry entry) {
      return new BatchReply(BatchReply.Status.APPLIED, entry.index(), List.of(), false, replies, 0);
    }
  }

  private Step open(
      Transaction transaction, Command.OpenSession command, Batch.Origin origin, Entry entry) {
    StoreState state = transaction.state();
    if (command.node().isBlank()
        || command.node().length() > Limits.NODE_CHARS_MAX
        || command.ttlNanos() <= 0
        || command.ttlNanos() > LeaseRules.TTL_NANOS_MAX
        || state.sessions() >= limits.sessions()) {
      return withoutEffect(BatchReply.Status.REFUSED, entry);
    }
    transaction.state(state.withSessionOpened());
    transaction.put(
        new Session(
            origin.session(),
            command.node(),
            command.ttlNanos(),
            transaction.state().sessionsOpened(),
            transaction.leaseTimeNanos(),
            entry.index(),
            0,
            false));
    transaction.add(new Event.SessionOpened(new Holder(origin.session(), command.node(), "")));
    BatchReply reply =
        new BatchReply(BatchReply.Status.APPLIED, entry.index(), List.of(), false, OPENED, 0);
    transaction.putLastReply(origin.session(), reply);
    return answered(reply);
  }

  private static Reply apply(
      LeaseRules rules, CheckpointRules checkpoints, Command command, Session session) {
    return switch (command) {
      case Command.Acquire acquire -> rules.acquire(acquire, session);
      case Command.Confirm confirm -> rules.confirm(confirm, session.id());
      case Command.Release release -> rules.release(release, session.id());
      case Command.Leave leave -> rules.leave(leave, session.id());
      case Command.Reconcile _ -> rules.reconcile(session.id());
      case Command.Revoke revoke -> rules.revoke(revoke);
      case Command.SaveCheckpoint save -> checkpoints.save(save, session.id());
      case Command.DeleteCheckpoint delete -> checkpoints.delete(delete, session.id());
      case Command.DiscardCheckpoint discard -> checkpoints.discard(discard);
      case Command.OpenGate _ -> new Reply.Refused("only the store itself may open the gate");
      case Command.CloseSession _ -> rules.closeSession(session.id());
      case Command.AbandonSession _ ->
          new Reply.Refused("AbandonSession must be the only command of its batch");
      case Command.OpenSession _ -> new Reply.Refused("the session is open already");
      case Command.Expire _ -> Placeholders.DENIED_REPLY;
      case Command.ExpireSession _ -> Placeholders.DENIED_REPLY;
    };
  }

  private static Step withoutEffect(BatchReply.Status status, Entry entry) {
    return answered(BatchReply.withoutEffect(status, entry.index()));
  }
}
