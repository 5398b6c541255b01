package io.leasehold.store.member.membership;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.Callers;
import io.leasehold.store.member.peers.DuplicateCallers;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.MemberLocator;
import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerQuestion;
import io.leasehold.store.member.peers.PlannedStops;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.backup.HolderWait;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/** Enters this node's Raft group and tracks whether the node is a member. Thread-safe. */
public final class Membership implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(Membership.class);

  /** The timeout of a peer info request, including connecting and the TLS handshake. */
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(3);

  private final StoreConfig config;
  private final DataDirectory directory;
  private final Server local;
  private final Roster roster;
  private final Listener listener;
  private final Callers callers;
  private final PeerDiscovery search;
  private final BackgroundTasks background;
  private final MemberWatch watch;
  private final ReplacementLimit replacementLimit;
  private final KnownMembers known;
  private final MembershipWarnings warnings;
  private final SelfReport report;
  private final IncomingPolls incoming;
  private final PeerPolls polls;
  private final PlannedStops stops;
  private final Linger linger;
  private volatile boolean closed;

  /** The local Raft server. */
  public interface Server extends ServerView {

    /** Whether this node is a member and remains one after any pending change. */
    boolean isToStay();

    /** Empty unless this node is the leader. */
    Optional<LeaderView> lead();

    /** Requests a membership change from this node, without blocking. Has no timeout. */
    CompletableFuture<RaftClientReply> configure(SetConfigurationRequest request);

    /** Returns the last log index that is on disk. Takes no lock. */
    long flushedIndex();
  }

  public interface Listener {

    void membersChanged();

    /** A member has called, and waits for the leader. */
    void waits(String member, LeaderWait wait);

    /** This node was removed from the cluster. */
    void dismissed();

    /** This node could not enter the discovered group. */
    void failed(Exception cause);
  }

  /**
   * @param local this node's server, which need not be in a group yet
   */
  public Membership(
      StoreConfig config,
      DataDirectory directory,
      Server local,
      Roster roster,
      Routes routes,
      PeerTimers timers,
      PauseDetector pauses,
      HolderWait holderWait,
      Ticker ticker,
      Timer timer,
      InstantSource wallClock,
      Supplier<ReplicaCondition> condition,
      Listener listener) {
    this.config = config;
    this.directory = directory;
    this.local = local;
    this.roster = roster;
    this.listener = listener;
    this.replacementLimit =
        new ReplacementLimit(ticker, name -> roster.configured(name).isPresent());
    NodeIdentity identity = directory.identity();
    LostData lostData = new LostData();
    ReplacementAdvice advice = new ReplacementAdvice(config.autoReplaceAfter(), replacementLimit);
    this.known = new KnownMembers(config.nodeId(), identity, local, roster);
    this.warnings =
        new MembershipWarnings(config, identity, roster, known, lostData, advice, wallClock);
    this.watch =
        new MemberWatch(config.nodeId(), pauses, ticker, roster::peer, warnings::otherDirectory);
    this.callers = new Callers(identity.peer(), ticker);
    this.background = new BackgroundTasks("leasehold-" + config.nodeId() + "-members", timer);
    this.search =
        new PeerDiscovery(config, identity, holderWait, callers, roster, timer, wallClock);
    this.stops = new PlannedStops(ticker);
    this.linger = new Linger(config.nodeId(), roster, watch, timers, ticker);
    this.report =
        new SelfReport(
            config,
            identity,
            local,
            local::flushedIndex,
            roster,
            routes,
            known,
            search,
            replacementLimit,
            linger,
            condition,
            ticker,
            ticker.nanos(),
            UUID.randomUUID().getLeastSignificantBits());
    this.polls =
        new PeerPolls(
            config,
            local,
            roster,
            routes,
            timers,
            watch,
            new MemberLocator(config.members(), this::probe, this::moved, ticker),
            replacementLimit,
            stops,
            lostData,
            report::peerInfo,
            listener::dismissed,
            ticker);
    this.incoming =
        new IncomingPolls(
            config.nodeId(),
            identity,
            local,
            roster,
            routes,
            report,
            polls,
            callers,
            new DuplicateCallers(config.nodeId(), ticker),
            replacementLimit,
            stops,
            listener::waits);
  }

  public PeerPolls polls() {
    return polls;
  }

  public Linger linger() {
    return linger;
  }

  public Callers callers() {
    return callers;
  }

  /** Returns a warning while another cluster, or a second process of one member, calls. */
  public Optional<String> callerWarning() {
    return incoming.warning();
  }

  PeerInfo peerInfo() {
    return report.peerInfo();
  }

  public ServerServiceDefinition peerInfoService() {
    return incoming.service();
  }

  /** Whether a member has shut down gracefully, and is expected back. */
  public boolean isRestarting(String member) {
    return stops.isRestarting(roster.peer(member));
  }

  RaftGroupId groupId() {
    return directory.identity().groupId();
  }

  ReplacementLimit replacementLimit() {
    return replacementLimit;
  }

  /** Returns the address of a member's client port, as last reported. */
  public Optional<String> clientAddress(String member) {
    return member.equals(config.nodeId()) ? report.clientAddress() : polls.clientAddress(member);
  }

  /**
   * Starts discovery unless the node has a group. A new single-node cluster has one when this
   * returns.
   *
   * @param server a started server
   */
  public void start(RaftServer server) throws IOException {
    if (!directory.identity().hasGroup()) {
      search.start(new GroupEntry(server));
    }
  }

  private final class GroupEntry implements PeerDiscovery.Found {

    private final RaftServer server;

    GroupEntry(RaftServer server) {
      this.server = server;
    }

    @Override
    public void enter(RaftGroup group, boolean founds) throws IOException {
      directory.enter(group, founds);
      // Delay the first poll, which would report peers that are about to enter as missing.
      polls.postpone();
      RaftGroup entered = directory.identity().group();
      RaftClientReply reply =
          server.groupManagement(
              GroupManagementRequest.newAdd(
                  ClientId.randomId(), server.getId(), 0, entered, false));
      if (!reply.isSuccess()) {
        throw new IOException("the Raft server cannot join its group", reply.getException());
      }
    }

    @Override
    public PeerQuestion question() {
      return polls.question();
    }

    @Override
    public void answered(PeerInfo answer) {
      polls.remember(answer);
    }

    @Override
    public void failed(Exception cause) {
      if (!closed) {
        listener.failed(cause);
      }
    }
  }

  /** Refreshes the membership. A change takes effect when it is appended, before it commits. */
  public synchronized void follow() {
    RaftConfiguration members = known.members();
    boolean before = roster.isMember();
    if (!roster.update(members, known.isOutside(members))) {
      return;
    }
    listener.membersChanged();
    // A node that has yet to be added keeps the membership that it discovered, which is newer.
    if (members.getLogEntryIndex() >= 0
        && (before || roster.isMember() || directory.identity().isNamed())) {
      background.execute(this::note);
    }
    if (roster.isMember()) {
      warnings.logMembers();
    } else if (!before) {
      warnings.logWaiting();
    } else if (!local.division().getInfo().isLeader() && !local.isToStay()) {
      listener.dismissed();
    }
  }

  /** See {@link MembershipWarnings#logDataLoss}. */
  public synchronized void logDataLoss() {
    warnings.logDataLoss();
  }

  private CompletableFuture<PeerInfo> probe(Member member) {
    MemberLink link = roster.connect(member);
    // Asynchronous, because closing blocks, and so does saving the result.
    return link.fetchInfo(PROBE_LIMIT).whenCompleteAsync((_, _) -> link.close(), background);
  }

  private void moved(RaftPeerId peer, Member member) {
    try {
      if (!closed && directory.identity().move(peer, member.address())) {
        LOG.info(
            "node {}: member {} has moved to {}", config.nodeId(), member.id(), member.address());
      }
    } catch (IOException e) {
      LOG.warn("node {} cannot save the member list", config.nodeId(), e);
    }
    roster.addressesChanged();
  }

  /** Runs on its own thread, because the disk may stall. */
  private void note() {
    try {
      directory.identity().know(local.division()::getRaftConf);
    } catch (IOException e) {
      LOG.warn("node {} cannot save the member list", config.nodeId(), e);
    }
  }

  public MemberWatch watch() {
    return watch;
  }

  /** Returns health warnings about other members, by name. */
  public Map<String, String> warnings() {
    return local.isBound() ? watch.warnings(local.lead(), local.flushedIndex()) : Map.of();
  }

  /** Returns a warning if this member has too many unapplied entries. */
  public static Optional<String> warning(long entries) {
    return entries > MemberWatch.ENTRIES_BEHIND_MAX
        ? Optional.of("this member " + MemberWatch.behind(entries))
        : Optional.empty();
  }

  /** Returns why this node is not serving yet, with the remedy; empty once it is. */
  public Optional<String> waitsFor() {
    if (!local.isBound()) {
      return Optional.of(search.waitsFor());
    }
    return roster.isMember() ? Optional.empty() : Optional.of(warnings.notAMember());
  }

  /**
   * Whether this node is a member, or only waits for its peers. False if the cluster does not
   * accept its data directory, and while a new directory's peers have yet to be asked.
   */
  public boolean isAccepted() {
    return local.isBound() ? roster.isMember() : search.waitsForPeers();
  }

  @Override
  public void close() {
    closed = true;
    search.close();
  }
}
