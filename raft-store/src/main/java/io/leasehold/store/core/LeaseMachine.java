package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The store's deterministic state machine. Immutable; results depend only on the arguments.
 *
 * <p>This class handles batches and sessions, {@link LeaseRules} the lease commands, and {@link
 * Grants} the start and end of grants.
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
    Transaction draft = new Transaction(table, entry);
    if (batch.commands().size() > limits.commandsPerBatch()) {
      return withoutEffect(draft, BatchReply.Status.REFUSED, entry);
    }
    return batch.origin().isPresent()
        ? applySessionBatch(draft, batch, batch.origin().get(), entry)
        : applyLeaderBatch(draft, batch, entry);
  }

  private Outcome applySessionBatch(
      Transaction draft, Batch batch, Batch.Origin origin, Entry entry) {
    Optional<Session> known = draft.session(origin.session());
    if (known.isEmpty()) {
      return batch.opensSession()
          ? open(draft, (Command.OpenSession) batch.commands().get(0), origin, entry)
          : withoutEffect(draft, BatchReply.Status.SESSION_UNKNOWN, entry);
    }
    Session session = known.get();
    if (session.isClosed()) {
      return withoutEffect(draft, BatchReply.Status.SESSION_UNKNOWN, entry);
    }
    if (origin.sequence() > session.sequence()) {
      return batch.abandonsSession()
          ? abandon(draft, session, entry)
          : applyNext(draft, batch, session, origin.sequence(), entry);
    }
    BatchReply last = draft.lastReply(session.id()).orElseThrow();
    if (last.replies().equals(OPENED)) {
      // Any other batch was sent before a delayed duplicate reopened the session, and must not be
      // applied again.
      return batch.opensSession()
          ? draft.outcome(last, Optional.empty())
          : withoutEffect(draft, BatchReply.Status.SESSION_UNKNOWN, entry);
    }
    return origin.sequence() == session.sequence()
        ? draft.outcome(last, Optional.empty())
        : withoutEffect(draft, BatchReply.Status.STALE, entry);
  }

  private Outcome applyNext(
      Transaction draft, Batch batch, Session session, long sequence, Entry entry) {
    List<Event> news = new ArrayList<>(draft.news(session.id()));
    if (!news.isEmpty()) {
      draft.putNews(session.id(), List.of());
    }
    draft.put(session.renewed(draft.leaseTimeNanos(), sequence).withNewsLost(false));

    Grants grants = new Grants(draft, limits, Optional.of(session.id()), news);
    LeaseRules rules = new LeaseRules(draft, limits, grants);
    List<Reply> replies = new ArrayList<>(batch.commands().size());
    for (Command command : batch.commands()) {
      replies.add(apply(rules, command, session));
    }

    Optional<Session> after = draft.session(session.id());
    BatchReply reply =
        new BatchReply(
            BatchReply.Status.APPLIED,
            entry.index(),
            news,
            session.newsLost(),
            replies,
            after.map(Session::heldDigest).orElse(0L));
    return draft.outcome(reply, after.map(Session::id));
  }

  private static Outcome abandon(Transaction draft, Session session, Entry entry) {
    draft.put(session.closed());
    draft.putNews(session.id(), List.of());
    List<Reply> closed = List.of(new Reply.SessionClosed());
    return draft.outcome(
        new BatchReply(BatchReply.Status.APPLIED, entry.index(), List.of(), false, closed, 0),
        Optional.empty());
  }

  private Outcome applyLeaderBatch(Transaction draft, Batch batch, Entry entry) {
    Grants grants = new Grants(draft, limits, Optional.empty(), new ArrayList<>());
    LeaseRules rules = new LeaseRules(draft, limits, grants);
    List<Reply> replies = new ArrayList<>(batch.commands().size());
    for (Command command : batch.commands()) {
      if (command instanceof Command.Expire expire) {
        rules.expire(expire);
        replies.add(new Reply.Decided());
      } else if (command instanceof Command.ExpireSession expire) {
        rules.expireSession(expire.session());
        replies.add(new Reply.Decided());
      } else {
        replies.add(new Reply.Refused("a batch without a session may only expire"));
      }
    }
    BatchReply reply =
        new BatchReply(BatchReply.Status.APPLIED, entry.index(), List.of(), false, replies, 0);
    return draft.outcome(reply, Optional.empty());
  }

  private Outcome open(
      Transaction draft, Command.OpenSession command, Batch.Origin origin, Entry entry) {
    StoreState state = draft.state();
    if (command.node().isBlank()
        || command.node().length() > Limits.NODE_CHARS_MAX
        || command.ttlNanos() <= 0
        || command.ttlNanos() > LeaseRules.TTL_NANOS_MAX
        || state.sessions() >= limits.sessions()) {
      return withoutEffect(draft, BatchReply.Status.REFUSED, entry);
    }
    draft.state(state.withSessionOpened());
    draft.put(
        new Session(
            origin.session(),
            command.node(),
            command.ttlNanos(),
            draft.state().sessionsOpened(),
            draft.leaseTimeNanos(),
            entry.index(),
            0,
            false));
    draft.add(new Event.SessionOpened(new Holder(origin.session(), command.node(), "")));
    BatchReply reply =
        new BatchReply(BatchReply.Status.APPLIED, entry.index(), List.of(), false, OPENED, 0);
    return draft.outcome(reply, Optional.of(origin.session()));
  }

  private static Reply apply(LeaseRules rules, Command command, Session session) {
    if (command instanceof Command.Acquire acquire) {
      return rules.acquire(acquire, session);
    } else if (command instanceof Command.Confirm confirm) {
      return rules.confirm(confirm, session.id());
    } else if (command instanceof Command.Release release) {
      return rules.release(release, session.id());
    } else if (command instanceof Command.Leave leave) {
      return rules.leave(leave, session.id());
    } else if (command instanceof Command.Reconcile) {
      return rules.reconcile(session.id());
    } else if (command instanceof Command.Revoke revoke) {
      return rules.revoke(revoke);
    } else if (command instanceof Command.CloseSession) {
      return rules.closeSession(session.id());
    } else if (command instanceof Command.AbandonSession) {
      return new Reply.Refused("AbandonSession must be the only command of its batch");
    } else if (command instanceof Command.OpenSession) {
      return new Reply.Refused("the session is open already");
    } else if (command instanceof Command.Expire || command instanceof Command.ExpireSession) {
      return new Reply.Refused("only the store itself may expire");
    }
    throw new IllegalStateException("unknown command: " + command);
  }

  private static Outcome withoutEffect(Transaction draft, BatchReply.Status status, Entry entry) {
    return draft.outcome(BatchReply.withoutEffect(status, entry.index()), Optional.empty());
  }
}
