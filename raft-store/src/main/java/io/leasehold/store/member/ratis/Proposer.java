package io.leasehold.store.member.ratis;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.member.peers.LinkException;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.ratis.AttemptTargets.Target;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.store.protocol.codec.MalformedReplyException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Makes single attempts to commit a batch, locally on the leader or by forwarding. Thread-safe;
 * never waits for the local server.
 *
 * <p>If the leader is unknown or unresponsive, another member is first asked whether it leads. A
 * rejected query has no effect, whereas a rejected batch may have been appended by a leader that
 * was then deposed.
 */
public final class Proposer {

  private static final RaftClientRequest.Type WRITE = RaftClientRequest.writeRequestType();
  private static final RaftClientRequest.Type LEADER_QUERY =
      RaftClientRequest.readRequestType(true);
  private static final RaftClientRequest.Type MEMBER_QUERY =
      RaftClientRequest.staleReadRequestType(0);

  private final String node;
  private final Supplier<RaftGroupId> group;
  private final LocalServer server;
  private final Supplier<Optional<String>> knownLeader;
  private final Roster roster;
  private final BatchCodec batches;
  private final ForwardedProposals forwarded;
  private final ClientId clientId;
  private final AtomicLong callIds = new AtomicLong();
  private final AttemptTargets targets;

  public Proposer(
      String node,
      Supplier<RaftGroupId> group,
      LocalServer server,
      Roster roster,
      BatchCodec batches,
      ForwardedProposals forwarded) {
    this.forwarded = forwarded;
    this.node = node;
    this.clientId = ProposerTag.of(node).newClientId();
    this.group = group;
    this.server = server;
    // A blocked leader cannot learn of its successor, so the other members must be asked.
    this.knownLeader =
        () -> server.leader().filter(id -> !id.equals(node) || !server.rejectsProposals());
    this.roster = roster;
    this.batches = batches;
    this.targets = new AttemptTargets(knownLeader, roster::others);
  }

  /** Makes one attempt; see {@link io.leasehold.store.protocol.LeaseStore#propose}. */
  public CompletableFuture<BatchReply> propose(Batch batch, int attempt) {
    return propose(batch, encode(batch), attempt);
  }

  /** Like {@link #propose(Batch, int)}, for a batch that is already encoded. */
  public CompletableFuture<BatchReply> propose(Batch batch, ByteString bytes, int attempt) {
    return route(new ProposedMessage(List.of(batch), bytes), batch.origin(), attempt)
        .thenApply(replies -> replies.getFirst());
  }

  /** Makes one attempt with a combined entry; see {@code Combiner.Log.proposeAll}. */
  public CompletableFuture<List<BatchReply>> proposeAll(
      List<Batch> contents, ByteString bytes, int attempt) {
    // Route as a first attempt if the leader is known, so that one client's retry does not divert
    // the other batches to another member.
    int routing = targets.knowsLeader() ? 0 : attempt;
    return route(new ProposedMessage(contents, bytes), Optional.empty(), routing)
        .exceptionallyCompose(failure ->
            Futures.unwrap(failure).getCause() instanceof StateMachineException
                ? CompletableFuture.completedFuture(List.of())
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<List<BatchReply>> route(
      ProposedMessage message, Optional<Batch.Origin> origin, int attempt) {
    Target target = targets.choose(origin, attempt).orElse(null);
    if (target == null) {
      return CompletableFuture.failedFuture(
          new ProposeException("no leader is known: try again shortly", true, null));
    }
    return deliver(message, target)
        .whenComplete((_, failure) -> {
          Throwable cause = failure == null ? null : Futures.unwrap(failure).getCause();
          if (failure == null) {
            targets.committed(target.member());
          } else if (cause != null) {
            targets.failed(origin, target.member(), cause);
          }
        });
  }

  private CompletableFuture<List<BatchReply>> deliver(ProposedMessage message, Target target) {
    String member = target.member();
    if (member.equals(node)) {
      return submit(message);
    }
    return target.believedLeader()
        ? send(message, member)
        : ask(member).thenCompose(_ -> send(message, member));
  }

  /** Makes one attempt through the local server. */
  public CompletableFuture<BatchReply> proposeHere(Batch batch) {
    return submit(new ProposedMessage(List.of(batch), encode(batch)))
        .thenApply(replies -> replies.getFirst());
  }

  /** Forwards a batch only to see whether it commits. */
  public void probe(String leader) {
    if (roster.link(leader).isPresent()) {
      Batch probe = Placeholders.PROBE;
      var _ = send(new ProposedMessage(List.of(probe), encode(probe)), leader);
    }
  }

  private CompletableFuture<List<BatchReply>> submit(ProposedMessage message) {
    return server
        .submit(request(node, message, WRITE))
        .handle((answer, failure) -> {
          if (failure != null) {
            targets.suggest(Optional.empty()); // A peer may still have named this member.
            throw exception(Futures.unwrap(failure), message.mayBeInLog());
          }
          return answer.isSuccess() && !message.replies().isEmpty()
              ? message.replies()
              : result(answer, message.mayBeInLog());
        });
  }

  /** Discards leader hints and fails requests pending at members other than the new leader. */
  public void leaderChanged(Optional<String> leader) {
    targets.leaderChanged();
    leader.ifPresent(id ->
        roster
            .links()
            .forEach((member, link) -> {
              if (!member.equals(id)) {
                link.abandon();
              }
            }));
  }

  /** Completes on any response from a member. Has no timeout. */
  public CompletableFuture<RaftClientReply> reach(String member) {
    return link(member)
        .send(request(member, Message.EMPTY, LEADER_QUERY))
        .exceptionally(failure -> {
          throw unanswered(member, failure);
        });
  }

  /** Queries another member's state machine, whatever its role. Has no timeout. */
  CompletableFuture<RaftClientReply> query(String member, Message message) {
    return CompletableFuture.completedFuture(member)
        .thenCompose(_ -> link(member).send(request(member, message, MEMBER_QUERY)));
  }

  /** Queries the leader, if another member leads. It then sends its commit index. */
  public CompletableFuture<?> queryLeader() {
    return knownLeader
        .get()
        .filter(leader -> !leader.equals(node))
        .<CompletableFuture<?>>map(this::reach)
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  private static ProposeException unanswered(String member, Throwable failure) {
    return new ProposeException(
        "member %s does not respond (%s): check that it and a majority of the members are running and can reach each other"
            .formatted(member, Futures.unwrap(failure).getMessage()),
        true,
        failure);
  }

  /** Succeeds only if the member is a ready leader. Changes no state. */
  public CompletableFuture<Void> ask(String member) {
    return reach(member)
        .thenAccept(answer -> {
          if (!answer.isSuccess()) {
            throw refusal(answer, false);
          }
        });
  }

  private CompletableFuture<List<BatchReply>> send(Message message, String member) {
    long sent = forwarded.sent();
    return link(member)
        .send(request(member, message, WRITE))
        .handle((answer, failure) -> {
          if (failure == null) {
            List<BatchReply> replies = result(answer, true);
            forwarded.committed(sent);
            return replies;
          }
          Throwable cause = Futures.unwrap(failure);
          boolean neverSent = cause instanceof LinkException link && link.neverSent();
          throw exception(cause, !neverSent);
        });
  }

  private MemberLink link(String member) {
    return roster
        .link(member)
        .orElseThrow(() ->
            new ProposeException(
                "member " + member + " is not known to this node yet: try again shortly",
                true,
                null));
  }

  public ByteString encode(Batch batch) {
    return UnsafeByteOperations.unsafeWrap(batches.encode(batch));
  }

  private RaftClientRequest request(String member, Message message, RaftClientRequest.Type type) {
    long callId = callIds.incrementAndGet();
    return RaftClientRequest.newBuilder()
        .setClientId(clientId)
        .setServerId(roster.peer(member))
        .setGroupId(group.get())
        .setCallId(callId)
        .setMessage(message)
        .setType(type)
        .build();
  }

  private List<BatchReply> result(RaftClientReply answer, boolean mayBeInLog) {
    if (!answer.isSuccess()) {
      throw refusal(answer, mayBeInLog);
    }
    try {
      return CombinedCodec.decodeReplies(answer.getMessage().getContent());
    } catch (MalformedReplyException e) {
      throw new ProposeException("the reply cannot be read: " + e.getMessage(), false, e);
    }
  }

  private ProposeException refusal(RaftClientReply answer, boolean mayBeInLog) {
    NotLeaderException notLeader = answer.getNotLeaderException();
    if (notLeader != null) {
      RaftPeer suggested = notLeader.getSuggestedLeader();
      targets.suggest(
          Optional.ofNullable(suggested).map(RaftPeer::getId).map(PeerIdentity::nameOf));
    }
    Throwable cause = answer.getException();
    return exception(
        cause == null ? new IllegalStateException("the request failed without a cause") : cause,
        mayBeInLog);
  }

  private static ProposeException exception(Throwable cause, boolean mayBeInLog) {
    Refusal refusal = Refusal.of(cause);
    return new ProposeException(refusal.sentence(), refusal.beforeLog() || !mayBeInLog, cause);
  }
}
