package io.leasehold.store.member.ratis;

import io.leasehold.store.StoreStatus;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.membership.Watchdog;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.RoleSnapshot;
import io.leasehold.store.member.patches.RoleThreads;
import io.leasehold.store.member.patches.election.AtomicElections;
import io.leasehold.store.member.patches.files.ConfigurationHistory;
import io.leasehold.store.member.patches.files.LastLogEntry;
import io.leasehold.store.member.patches.replication.AppendCompletions;
import io.leasehold.store.member.patches.replication.AtomicAppends;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.SnapshotTaker;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The store's view of the local Raft server. Thread-safe once bound.
 *
 * <p>Late binding breaks a cycle: the server is built from the state machine, which queries the
 * server's leadership.
 */
public final class LocalServer
    implements LeaderClock.Leadership,
        SnapshotTaker.Log,
        FlushingServer,
        LogProgress,
        Membership.Server,
        ReportedRole.Server,
        Watchdog.Server {

  private static final QueuedLogger LOG = QueuedLogger.of(LocalServer.class);

  /** The log is not retained for members that are unresponsive for longer. */
  private static final Duration RESPONDED_WITHIN = Duration.ofSeconds(5);

  private final Function<String, RaftPeerId> peers;
  private final ProposalThread proposals;
  private final BooleanSupplier gateOpen;
  private final LastLogEntry lastEntry = new LastLogEntry();
  private final RoleThreads roleThreads = new RoleThreads(this);
  private volatile RaftServer.@Nullable Division division;
  private volatile @Nullable ExecutorService appendCompletions;
  private volatile @Nullable ConfigurationHistory configurations;
  private volatile CompletableFuture<Boolean> nextVote = new CompletableFuture<>();

  /**
   * @param peers maps member names to peer ids
   */
  public LocalServer(
      Function<String, RaftPeerId> peers, ProposalThread proposals, BooleanSupplier gateOpen) {
    this.gateOpen = gateOpen;
    this.proposals = proposals;
    this.peers = peers;
  }

  /** Called once, before the server exchanges any message with its group. */
  public void bind(RaftServer server, RaftGroupId group) throws IOException {
    division = server.getDivision(group);
  }

  /** Applies the workarounds that replace parts of the server. Called right after {@link #bind}. */
  public void correct() throws IOException {
    configurations = new ConfigurationHistory(division());
    roleThreads.install();
    AtomicElections.install(division(), roleThreads::watchElection);
    appendCompletions = AppendCompletions.install(division());
    RatisInternals.campaignWithoutPenalty(division());
  }

  /** Returns the view through which {@link AtomicAppends} processes a leader's requests. */
  public AtomicAppends.Server appendTarget() {
    return new AppendTarget(this, roleThreads, this::configurations);
  }

  public RoleThreads roleThreads() {
    return roleThreads;
  }

  public ConfigurationHistory configurations() {
    return Objects.requireNonNull(configurations, "the server has not joined a group yet");
  }

  @Override
  public boolean isBound() {
    RaftServer.Division bound = division;
    return bound != null && bound.getInfo().getCurrentRole() != null;
  }

  @Override
  public RaftServer.Division division() {
    RaftServer.Division bound = division;
    if (bound == null) {
      throw new IllegalStateException("the server has not joined a group yet");
    }
    return bound;
  }

  DivisionInfo info() {
    return division().getInfo();
  }

  @Override
  public long term() {
    return isBound() ? info().getCurrentTerm() : 0;
  }

  @Override
  public boolean isReady() {
    return isBound() && info().isLeaderReady();
  }

  @Override
  public boolean acceptsBatches() {
    return isReady() && gateOpen.getAsBoolean();
  }

  @Override
  public boolean isAlive() {
    return !isBound() || info().isAlive();
  }

  @Override
  public long flushedIndex() {
    return division().getRaftLog().getFlushIndex();
  }

  @Override
  public long lastIndex() {
    TermIndex last = lastEntry();
    return last == null ? RaftLog.INVALID_LOG_INDEX : last.getIndex();
  }

  @Override
  public boolean isToStay() {
    RaftConfiguration members = division().getRaftConf();
    return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        .flatMap(role -> members.getCurrentPeers(role).stream())
        .anyMatch(peer -> peer.getId().equals(division().getId()));
  }

  /** Whether a peer is a voter or listener in the old or new configuration. */
  boolean hasInGroup(RaftPeerId peer) {
    return division().getRaftConf().getPeer(peer, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        != null;
  }

  /** Whether the local log's own commit index has reached an index. */
  public boolean hasCommitted(long index) {
    return ownCommittedIndex() >= index;
  }

  /** Returns -1 unless the log is open. */
  @Override
  public long ownCommittedIndex() {
    try {
      return isBound()
          ? division().getRaftLog().getLastCommittedIndex()
          : RaftLog.INVALID_LOG_INDEX;
    } catch (IllegalStateException e) {
      LOG.debug("the log is not open yet, or closed", e);
      return RaftLog.INVALID_LOG_INDEX;
    }
  }

  /** Returns -1 until the server has started. */
  @Override
  public long appliedIndex() {
    try {
      return info().getLastAppliedIndex();
    } catch (IllegalStateException e) {
      LOG.debug("the apply thread does not exist yet", e);
      return RaftLog.INVALID_LOG_INDEX;
    }
  }

  /** Returns the highest commit index known of any member; -1 unless the log is open. */
  public long committedIndex() {
    if (!isBound()) {
      return RaftLog.INVALID_LOG_INDEX;
    }
    try {
      long committed = division().getRaftLog().getLastCommittedIndex();
      for (CommitInfoProto member : division().getCommitInfos()) {
        committed = Math.max(committed, member.getCommitIndex());
      }
      return committed;
    } catch (IllegalStateException e) {
      LOG.debug("the log is not open yet, or closed", e);
      return RaftLog.INVALID_LOG_INDEX;
    }
  }

  @Override
  public long entriesToApply() {
    TermIndex last = lastEntry();
    return last == null ? 0 : last.getIndex() - appliedIndex();
  }

  @Override
  public Optional<String> leader() {
    return isBound()
        ? Optional.ofNullable(info().getLeaderId()).map(PeerIdentity::nameOf)
        : Optional.empty();
  }

  @Override
  public Optional<Duration> leaderSilence() {
    if (leader().isEmpty()) {
      return Optional.empty();
    } else if (info().isLeader()) {
      return Optional.of(Duration.ZERO);
    }
    RoleInfoProto role = RoleSnapshot.of(info()::getRoleInfoProto);
    return role.hasFollowerInfo()
        ? Optional.of(
            Duration.ofMillis(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs()))
        : Optional.empty();
  }

  @Override
  public StoreStatus.Role role() {
    if (!isBound()) {
      return StoreStatus.Role.FOLLOWER;
    }
    RaftPeerRole role = info().getCurrentRole();
    return switch (role) {
      case LEADER -> StoreStatus.Role.LEADER;
      case CANDIDATE -> StoreStatus.Role.CANDIDATE;
      case LISTENER -> StoreStatus.Role.LISTENER;
      case FOLLOWER, UNRECOGNIZED -> StoreStatus.Role.FOLLOWER;
    };
  }

  /** Submits a request on the {@link ProposalThread}. */
  CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
    return proposals.submit(() -> RatisInternals.submit(division(), request));
  }

  /** Whether {@link #submit} rejects requests, because an earlier one is blocked. */
  boolean rejectsProposals() {
    return proposals.isBlocked();
  }

  /** Returns whether a call is blocked or the log is locked. Waits briefly for the log's lock. */
  public boolean checkBlocked() {
    var _ = lastEntry();
    return proposals.isBlocked() || lastEntry.wasLocked();
  }

  @Override
  public CompletableFuture<RaftClientReply> configure(SetConfigurationRequest request) {
    return proposals.submit(() -> division().getRaftServer().setConfigurationAsync(request));
  }

  /**
   * Transfers leadership to the most up-to-date candidate. With up to three voters, this server's
   * vote decides the election, so the result does not wait for the successor to take office.
   *
   * @return whether it succeeded; immediately false if there is no candidate
   */
  public CompletableFuture<Boolean> yieldLeadership(Set<String> candidates, Duration limit) {
    Optional<LeaderView> lead = lead();
    Optional<String> successor = lead.flatMap(known -> known.mostUpToDate(candidates));
    if (successor.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> voted = new CompletableFuture<>();
    if (lead.orElseThrow().followers().stream().filter(LeaderView.Follower::votes).count() <= 2) {
      nextVote = voted;
    }
    return transfer(successor.get(), limit).applyToEither(voted, done -> done);
  }

  /** Notes that this server has sent its vote to a candidate. */
  public void voteSent() {
    nextVote.complete(true);
  }

  @Override
  public CompletableFuture<Boolean> stepDown(Duration limit) {
    return transfer(null, limit);
  }

  /**
   * Transfers leadership if this server has it.
   *
   * @param to null to step down without a successor
   * @return whether the transfer succeeded
   */
  @Override
  public CompletableFuture<Boolean> transfer(@Nullable String to, Duration limit) {
    RaftServer.Division from = division();
    return proposals
        .submit(
            () -> from.getRaftServer().transferLeadershipAsync(toTransfer(from.getId(), to, limit)))
        .handle((answer, failure) -> failure == null && answer.isSuccess());
  }

  /** Builds a transfer request; a null {@code to} names no successor. */
  public TransferLeadershipRequest toTransfer(
      RaftPeerId leader, @Nullable String to, Duration limit) {
    return new TransferLeadershipRequest(
        ClientId.randomId(),
        leader,
        division().getMemberId().getGroupId(),
        0,
        to == null ? null : peers.apply(to),
        Math.max(1, limit.toMillis()));
  }

  @Override
  public long sharedIndex() {
    return lead().map(lead -> lead.sharedIndex(RESPONDED_WITHIN)).orElse(Long.MAX_VALUE);
  }

  @Override
  public void purge(long index) {
    var _ = division().getRaftLog().purge(index);
  }

  @Override
  public @Nullable TermIndex lastEntry() {
    RaftServer.Division self = division();
    try {
      return lastEntry.read(self.getRaftLog());
    } catch (IllegalStateException e) {
      LOG.debug(AppendTarget.LOG_CLOSED, e);
      return null;
    }
  }

  /** Ends threads that the closed server has leaked. */
  public void endStrays() {
    Optional.ofNullable(appendCompletions).ifPresent(ExecutorService::shutdown);
    if (division != null) {
      RatisInternals.interruptThreads(division());
    }
  }

  @Override
  public Optional<LeaderView> lead() {
    if (!isBound() || !info().isLeader()) {
      return Optional.empty();
    }
    RaftConfiguration group = division().getRaftConf();
    RoleInfoProto role = RoleSnapshot.of(info()::getRoleInfoProto);
    long[] matches = info().getFollowerMatchIndices();
    return role.hasLeaderInfo() && matches != null
        ? Optional.of(LeaderView.of(role, matches, peer -> group.getPeer(peer) != null))
        : Optional.empty();
  }
}
