package io.leasehold.store.member.membership;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.Member;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.Delay;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.Peers;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;

/**
 * Adds and removes members one at a time by joint consensus (the Raft paper, section 6). A new
 * member catches up before it counts, and both the old and the new quorum must agree until the
 * change commits. Thread-safe.
 */
public final class MembershipChange {

  public static final String NO_LEADER =
      "no leader is known: check that a majority of the members is running; if most of them have lost their data permanently, run 'recover' on a survivor's data directory (docs/operations.md, Recovering from a lost majority)";

  /** The timeout of a change request. Allows for sending a full snapshot to the new member. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The time to wait for a ready leader. */
  private static final Duration RETRY_LIMIT = Duration.ofSeconds(10);

  private static final Duration SEEN_LIMIT = Duration.ofSeconds(2);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  private final Membership membership;
  private final Membership.Server local;
  private final Roster roster;
  private final Leading leading;
  private final Guard guard;
  private final JoinCheck joinCheck;
  private final Function<Member, CompletableFuture<Void>> serving;
  private final Ticker ticker;
  private final Timer timer;
  private final Delay pause;

  /**
   * @param serving completes once another member serves requests
   */
  public MembershipChange(
      Membership membership,
      Membership.Server local,
      Roster roster,
      Leading leading,
      Guard guard,
      JoinCheck joinCheck,
      Function<Member, CompletableFuture<Void>> serving,
      Ticker ticker,
      Timer timer) {
    this.membership = membership;
    this.local = local;
    this.roster = roster;
    this.leading = leading;
    this.guard = guard;
    this.joinCheck = joinCheck;
    this.serving = serving;
    this.ticker = ticker;
    this.timer = timer;
    this.pause = new Delay(timer, PAUSE);
  }

  /** The leadership operations that a change needs. */
  public interface Leading {

    /** Transfers leadership; completes with whether that succeeded. */
    CompletableFuture<Boolean> transferLeadership(String to);
  }

  /** Checks which members can append now. Rejects with a {@link ProposeException}. */
  public interface Guard {

    /**
     * Fails unless these voters would have a quorum. A change takes effect when it is appended, so
     * without one, it could neither commit nor be undone.
     *
     * @param joining those of the voters that the change adds
     */
    CompletableFuture<Void> requireQuorum(List<String> voters, Set<String> joining);

    /**
     * Returns the voters that can append, and fails unless they are a majority. Returns all of them
     * if the cluster does not serve, because its leader may be the cause.
     */
    CompletableFuture<List<String>> successors(List<String> voters);
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#addMember}. */
  public CompletableFuture<Void> add(Member member) {
    return add(member, joinCheck.of(member), Change::adding);
  }

  /**
   * Like {@link #add(Member)}, but admits only the given successor, and only while the former peer
   * is a member.
   */
  CompletableFuture<Void> replace(ConfiguredMember former, RaftPeerId successor) {
    CompletableFuture<PeerInfo> admitted =
        joinCheck
            .of(former.member())
            .thenApply(info -> {
              if (!info.peer().equals(successor)
                  || !former.isReplaceableBy(info, membership.groupId())) {
                throw refused("the node at %s has changed".formatted(former.member().address()));
              }
              return info;
            });
    return add(
        former.member(), admitted, (peer, votes) -> Change.replacing(former.peer(), peer, votes));
  }

  private CompletableFuture<Void> add(
      Member member,
      CompletableFuture<PeerInfo> admitted,
      BiFunction<RaftPeer, Boolean, Change> adding) {
    return admitted
        .thenCompose(info -> requireFormerGone(member, info))
        .thenCompose(info -> {
          boolean votes = !info.listener();
          RaftPeer peer =
              Peers.peer(
                  info.peer(),
                  member.address(),
                  votes ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER);
          if (Members.of(local.division().getRaftConf()).has(peer.getId(), !votes)) {
            throw refused(
                "%s %s: to change its role, remove it, start it with a new data directory and the full member list, and add it again"
                    .formatted(
                        member.id(), votes ? "is already a listener" : "is already a voter"));
          }
          requireSameAddress(member, info);
          CompletableFuture<Void> added = change(adding.apply(peer, votes));
          return peer.getId().equals(local.division().getId())
              ? added
              : added.thenCompose(_ -> serving.apply(member));
        });
  }

  /** Rejects adding an existing peer at a different address. */
  private void requireSameAddress(Member member, PeerInfo info) {
    if (!roster.peer(member.id()).equals(info.peer())) {
      return;
    }
    roster.members().stream()
        .filter(each -> each.id().equals(member.id()) && !each.equals(member))
        .findFirst()
        .ifPresent(known -> {
          throw refused(
              "%s is already a member at %s: to move it to %s, restart every node with the new address in its member list"
                  .formatted(member.id(), known.address(), member.address()));
        });
  }

  /** Prevents an accidentally reused name from replacing a running member. */
  private CompletableFuture<PeerInfo> requireFormerGone(Member member, PeerInfo info) {
    RaftPeerId former = roster.peer(member.id());
    Optional<MemberLink> link = roster.link(member.id());
    if (link.isEmpty() || former.equals(info.peer())) {
      return CompletableFuture.completedFuture(info);
    }
    return link.get()
        .fetchInfo(ANSWER_LIMIT)
        .handle((answer, _) -> {
          if (answer != null && answer.peer().equals(former)) {
            throw refused(
                "%s is a member and runs at %s: stop it first, or give the new node another name"
                    .formatted(member.id(), link.get().member().address()));
          }
          return info;
        });
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#removeMember}. */
  public CompletableFuture<Void> remove(String name) {
    Members now = Members.of(local.division().getRaftConf());
    if (!now.has(name)) {
      throw new InvalidLeaseArgumentException(
          "member",
          "must be one of the members %s: '%s'"
              .formatted(roster.members().stream().map(Member::id).toList(), name));
    }
    Members after = now.without(name);
    if (after.voters().isEmpty()) {
      throw new InvalidLeaseArgumentException(
          "member", "must not be the last voter: '%s'".formatted(name));
    }
    if (!local.leader().equals(Optional.of(name))) {
      return change(Change.removing(name));
    }
    return guard
        .successors(after.voterNames())
        .thenCompose(candidates -> ledByAnother(name, candidates.iterator()))
        .thenCompose(_ -> change(Change.removing(name)));
  }

  private static ProposeException refused(String why) {
    return new ProposeException(why, true, null);
  }

  /** Transfers leadership first, since removing the leader would cost an election timeout. */
  private CompletableFuture<Void> ledByAnother(String name, Iterator<String> candidates) {
    if (!local.leader().equals(Optional.of(name)) || !candidates.hasNext()) {
      return CompletableFuture.completedFuture(null);
    }
    return leading
        .transferLeadership(candidates.next())
        .handle((_, failure) -> failure)
        .thenCompose(_ -> ledByAnother(name, candidates));
  }

  /** A requested change and its completion condition. */
  record Change(Predicate<Members> goal, UnaryOperator<Members> to) {

    /** Replaces any member of the same name. */
    static Change adding(RaftPeer peer, boolean votes) {
      return new Change(
          members -> members.has(peer.getId(), votes),
          members -> members.without(PeerIdentity.nameOf(peer.getId())).with(peer, votes));
    }

    /** Fails in any membership that lacks the former peer in the same role. */
    static Change replacing(RaftPeerId former, RaftPeer peer, boolean votes) {
      Change adding = adding(peer, votes);
      return new Change(
          adding.goal(),
          members -> {
            if (!members.has(former, votes)) {
              throw refused(
                  "%s has been removed or replaced meanwhile"
                      .formatted(PeerIdentity.nameOf(former)));
            }
            return adding.from(members);
          });
    }

    static Change removing(String name) {
      return new Change(members -> !members.has(name), members -> members.without(name));
    }

    boolean isDoneIn(RaftConfiguration group) {
      return Members.stable(group).filter(goal).isPresent();
    }

    Members from(Members now) {
      return to.apply(now);
    }
  }

  private CompletableFuture<Void> change(Change change) {
    return change(change, ticker.nanos() + RETRY_LIMIT.toNanos(), false)
        .thenCompose(_ -> seen(change, ticker.nanos() + SEEN_LIMIT.toNanos()));
  }

  /** Waits until the change is visible locally, so that the caller's next read reflects it. */
  private CompletableFuture<Void> seen(Change change, long untilNanos) {
    if (change.isDoneIn(local.division().getRaftConf())) {
      membership.follow();
      return CompletableFuture.completedFuture(null);
    }
    return ticker.nanos() - untilNanos >= 0
        ? CompletableFuture.completedFuture(null)
        : pause.then(() -> seen(change, untilNanos));
  }

  /**
   * Retries while there is no ready leader or another change is in progress. Each attempt is a
   * compare-and-set on the membership that the guard has just checked.
   *
   * @param mayBeMade whether an earlier attempt may still take effect
   */
  private CompletableFuture<Void> change(Change change, long untilNanos, boolean mayBeMade) {
    RaftConfiguration group = local.division().getRaftConf();
    if (change.isDoneIn(group)) {
      return CompletableFuture.completedFuture(null);
    }
    Optional<Members> now = Members.stable(group);
    if (now.isEmpty()) {
      ProposeException busy =
          refused("another membership change is in progress: retry when it has finished");
      return finish(CompletableFuture.failedFuture(busy), change, untilNanos, mayBeMade);
    }
    Members after = change.from(now.get());
    return guard
        .requireQuorum(after.voterNames(), after.votersAddedTo(now.get()))
        .handle((_, rejection) -> Optional.ofNullable(rejection))
        .thenCompose(rejection -> {
          if (!Members.stable(local.division().getRaftConf()).equals(now)) {
            return change(change, untilNanos, mayBeMade);
          } else if (rejection.isPresent()) {
            throw notChanged(causeOf(rejection.get()), mayBeMade);
          }
          return finish(propose(now.get(), after), change, untilNanos, mayBeMade);
        });
  }

  /** Awaits an attempt, and starts another if its failure is temporary. */
  private CompletableFuture<Void> finish(
      CompletableFuture<RaftClientReply> proposed,
      Change change,
      long untilNanos,
      boolean mayBeMade) {
    return proposed
        .handle((reply, failure) ->
            failure == null ? Optional.ofNullable(reply.getException()) : Optional.of(failure))
        .thenCompose(failure -> {
          if (failure.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          Throwable cause = causeOf(failure.get());
          boolean mayStill = mayBeMade || !isRefused(cause);
          if (!isPassing(cause) || ticker.nanos() - untilNanos >= 0) {
            return CompletableFuture.failedFuture(notChanged(cause, mayStill));
          }
          return pause.then(() -> change(change, untilNanos, mayStill));
        });
  }

  /** A remote leader's rejection has the gRPC status as its root cause. */
  private static Throwable causeOf(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .filter(MembershipChange::isPassing)
        .findFirst()
        .orElseGet(() -> Throwables.getRootCause(failure));
  }

  private static boolean isPassing(Throwable cause) {
    return cause instanceof ProposeException
        || cause instanceof NotLeaderException
        || cause instanceof LeaderNotReadyException
        || cause instanceof LeaderSteppingDownException
        || cause instanceof ReconfigurationInProgressException;
  }

  /**
   * Whether the attempt certainly had no effect. A not-leader error does not qualify, because a
   * deposed leader may have appended the change.
   */
  private static boolean isRefused(Throwable cause) {
    return (cause instanceof ProposeException known && known.certainlyNotApplied())
        || cause instanceof ReconfigurationTimeoutException
        || cause instanceof LeaderNotReadyException
        || cause instanceof LeaderSteppingDownException
        || cause instanceof ReconfigurationInProgressException;
  }

  private static ProposeException notChanged(Throwable cause, boolean mayStill) {
    if (cause instanceof ReconfigurationTimeoutException && !mayStill) {
      return refused(
          "the leader cannot reach the new member, so nothing has changed: check that it is running and reachable at the given address");
    }
    if (cause instanceof ProposeException known && !mayStill) {
      return known;
    }
    return new ProposeException(
        "the membership change failed%s (%s): check the member list and retry"
            .formatted(mayStill ? ", but may still take effect" : "", cause.getMessage()),
        !mayStill,
        cause);
  }

  private CompletableFuture<RaftClientReply> propose(Members now, Members after) {
    Optional<String> leader = local.leader();
    if (leader.isEmpty()) {
      return CompletableFuture.failedFuture(refused(NO_LEADER));
    }
    RaftServer.Division self = local.division();
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            ClientId.randomId(),
            roster.peer(leader.get()),
            self.getMemberId().getGroupId(),
            0,
            SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(now.voters())
                .setListenersInCurrentConf(now.listeners())
                .setServersInNewConf(roster.located(after.voters()))
                .setListenersInNewConf(roster.located(after.listeners()))
                .build());
    return roster
        .link(leader.get())
        .map(link -> link.admin().configure(request, LIMIT))
        .orElseGet(() -> here(request));
  }

  private CompletableFuture<RaftClientReply> here(SetConfigurationRequest request) {
    CompletableFuture<RaftClientReply> reply = local.configure(request);
    Timer.Cancellable limit =
        timer.schedule(
            LIMIT,
            () ->
                reply.completeExceptionally(
                    new TimeoutException("no response within " + DurationText.of(LIMIT))));
    return reply.whenComplete((_, _) -> limit.cancel());
  }
}
