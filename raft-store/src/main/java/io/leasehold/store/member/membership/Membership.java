package io.leasehold.store.member.membership;

import static java.util.stream.Collectors.joining;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.Callers;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.DuplicateCallers;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.MemberLocator;
import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfoService;
import io.leasehold.store.member.peers.PeerQuestion;
import io.leasehold.store.member.peers.PlannedStops;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.Peers;
import io.leasehold.store.member.storage.backup.HolderWait;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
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
  private final Routes routes;
  private final Listener listener;
  private final Callers callers;
  private final DuplicateCallers duplicates;
  private final Ticker ticker;
  private final long startNanos;
  private final long runId = UUID.randomUUID().getLeastSignificantBits();
  private final PeerDiscovery search;
  private final BackgroundTasks background;
  private final MemberWatch watch;
  private final Supplier<ReplicaCondition> condition;
  private final BooleanSupplier gateOpen;
  private final InstantSource wallClock;
  private final ReplacementLimit replacementLimit;
  private final ReplacementAdvice advice;
  private final PeerPolls polls;
  private final PlannedStops stops;
  private final Linger linger;
  private final LostData lostData = new LostData();
  private String loggedMembers = "";
  private Optional<String> loggedDataLoss = Optional.empty();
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
      BooleanSupplier gateOpen,
      Listener listener) {
    this.config = config;
    this.directory = directory;
    this.local = local;
    this.roster = roster;
    this.routes = routes;
    this.condition = condition;
    this.gateOpen = gateOpen;
    this.listener = listener;
    this.wallClock = wallClock;
    this.replacementLimit =
        new ReplacementLimit(ticker, name -> roster.configured(name).isPresent());
    this.advice = new ReplacementAdvice(config.autoReplaceAfter(), replacementLimit);
    this.watch =
        new MemberWatch(pauses, ticker, roster::peer, this::otherDirectory, this::isOutdated);
    this.callers = new Callers(directory.identity().peer(), ticker);
    this.duplicates = new DuplicateCallers(config.nodeId(), ticker);
    this.ticker = ticker;
    this.startNanos = ticker.nanos();
    this.background = new BackgroundTasks("leasehold-" + config.nodeId() + "-members", timer);
    this.search =
        new PeerDiscovery(
            config, directory.identity(), holderWait, callers, roster, timer, wallClock);
    this.stops = new PlannedStops(ticker);
    this.linger = new Linger(config.nodeId(), roster, watch, timers, ticker);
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
            this::peerInfo,
            listener::dismissed,
            ticker);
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
    return callers.warning().or(duplicates::warning);
  }

  PeerInfo peerInfo() {
    if (!local.isBound()) {
      return peerInfo(-1, Optional.empty());
    }
    // Read this flag first, so that the configuration below is at least as recent.
    boolean isMember = roster.isMember();
    RaftConfiguration known = members();
    return peerInfo(known.getLogEntryIndex(), Optional.of(group(known, isMember)));
  }

  public ServerServiceDefinition peerInfoService() {
    return PeerInfoService.service(
        question -> {
          replacementLimit.merge(question.replacements());
          PeerInfo own = peerInfo();
          question.caller().ifPresent(caller -> callers.introduced(caller, own.groupId()));
          question.caller().ifPresent(polls::recordAddresses);
          if (question.stopping()) {
            question
                .caller()
                .filter(caller -> isOtherMember(caller, own))
                .ifPresent(this::stopping);
          }
          return own;
        },
        this::called,
        callers::outdatedCalled);
  }

  private boolean isOtherMember(PeerInfo caller, PeerInfo own) {
    return caller.groupId().equals(own.groupId())
        && roster.configuredOthers().stream().anyMatch(other -> other.peer().equals(caller.peer()));
  }

  private void stopping(PeerInfo member) {
    stops.announced(member);
    LOG.info("node {}: {} is shutting down", config.nodeId(), PeerIdentity.nameOf(member.peer()));
  }

  /** Whether a member has shut down gracefully, and is expected back. */
  public boolean isRestarting(String member) {
    return stops.isRestarting(roster.peer(member));
  }

  private void called(PeerInfo caller, Member listed, InetAddress source) {
    if (!local.isBound() || !caller.groupId().equals(Optional.of(groupId()))) {
      return;
    }
    roster
        .configured(PeerIdentity.nameOf(caller.peer()))
        .ifPresent(member -> {
          duplicates.called(caller, source);
          if (member.peer().equals(caller.peer()) && member.member().equals(listed)) {
            routes.hint(listed.id(), listed, source);
          }
          if (member.peer().equals(caller.peer())) {
            caller
                .condition()
                .leaderWait()
                .ifPresent(wait -> listener.waits(member.member().id(), wait));
          }
        });
  }

  /** Whether the open gate excludes a process. */
  boolean isOutdated(PeerInfo process) {
    return gateOpen.getAsBoolean() && !process.readsNewestFormat();
  }

  RaftGroupId groupId() {
    return directory.identity().groupId();
  }

  ReplacementLimit replacementLimit() {
    return replacementLimit;
  }

  private PeerInfo peerInfo(long changedAt, Optional<RaftGroup> group) {
    return new PeerInfo(
        directory.identity().peer(),
        config.listener(),
        changedAt,
        group,
        ownClientAddress(),
        search.mayBootstrap(),
        group.isPresent() && predecessor().isPresent(),
        replacementLimit.ages(),
        directory.identity().proposed().map(id -> id.getUuid().toString()).orElse(""),
        condition.get(),
        routes.connected(),
        new PeerInfo.Run(
            runId,
            Duration.ofNanos(ticker.nanos() - startNanos),
            group.isPresent() ? local.flushedIndex() : -1,
            linger.work(),
            EntryCodec.FORMAT));
  }

  /**
   * Returns the configured member with this node's name that this node could replace; empty if this
   * node's data directory is or was a member's. The last configuration that a former member
   * received either includes that member or, if it removed itself as the leader, has no peer with
   * its name.
   *
   * <p>While a new node catches up, its log may end before its name was added. The membership that
   * it saved on entering the group then applies.
   */
  private Optional<ConfiguredMember> predecessor() {
    RaftPeerId self = directory.identity().peer();
    RaftConfiguration known = members();
    boolean isLogged =
        known.getLogEntryIndex() >= 0
            && known.getPeer(self, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    return isLogged || directory.identity().isNamed()
        ? Optional.empty()
        : roster
            .configured(config.nodeId())
            .or(() -> roster.configuredIn(directory.identity().members(), config.nodeId()))
            .filter(member -> !member.peer().equals(self));
  }

  private String otherDirectory(String name, PeerInfo answer) {
    if (dataLoss().isPresent()) {
      return ReplacementAdvice.ABOUT_OTHER_WITHOUT_MAJORITY;
    }
    return advice.aboutOther(
        roster.configured(name).filter(member -> member.isReplaceableBy(answer, groupId())));
  }

  private Optional<String> ownClientAddress() {
    Member self = config.self();
    return config
        .clientPort()
        .map(port ->
            port.advertisedAddress()
                .orElseGet(() -> new Member(self.id(), self.host(), port.port()).address()));
  }

  /** Returns the address of a member's client port, as last reported. */
  public Optional<String> clientAddress(String member) {
    return member.equals(config.nodeId()) ? ownClientAddress() : polls.clientAddress(member);
  }

  /** Omits this node until it is added, so that peers do not mistake it for a member. */
  private RaftGroup group(RaftConfiguration known, boolean isMember) {
    List<RaftPeer> peers =
        Peers.all(
            known.getAllPeers(RaftPeerRole.FOLLOWER), known.getAllPeers(RaftPeerRole.LISTENER));
    if (!isMember) {
      peers.removeIf(each -> each.getId().equals(directory.identity().peer()));
    }
    return RaftGroup.valueOf(directory.identity().groupId(), roster.located(peers));
  }

  /** Returns Ratis' configuration, or the saved one if that is empty. */
  private RaftConfiguration members() {
    RaftConfiguration inLog = local.division().getRaftConf();
    return inLog.getAllPeers(RaftPeerRole.FOLLOWER).isEmpty()
        ? directory.identity().members()
        : inLog;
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
    RaftConfiguration members = members();
    boolean before = roster.isMember();
    if (!roster.update(members, isOutside(members))) {
      return;
    }
    listener.membersChanged();
    // A node that has yet to be added keeps the membership that it discovered, which is newer.
    if (members.getLogEntryIndex() >= 0
        && (before || roster.isMember() || directory.identity().isNamed())) {
      background.execute(this::note);
    }
    if (roster.isMember()) {
      logMembers();
    } else if (!before) {
      loggedDataLoss = dataLoss();
      LOG.warn("node {} is waiting: {}", config.nodeId(), notAMember());
    } else if (!local.division().getInfo().isLeader() && !local.isToStay()) {
      listener.dismissed();
    }
  }

  /** Logs that too much data is lost, which a node may learn long after its start. */
  public synchronized void logDataLoss() {
    Optional<String> loss = dataLoss();
    if (!loss.equals(loggedDataLoss)) {
      loggedDataLoss = loss;
      loss.ifPresent(why -> LOG.warn("node {} is waiting: {}", config.nodeId(), why));
    }
  }

  private Optional<String> dataLoss() {
    return lostData.advice(
        roster.configured(), config.nodeId(), predecessor().isPresent(), groupId());
  }

  /** Logs only changes, since every new leader appends the configuration again. */
  private void logMembers() {
    String members = roster.members().stream().map(Member::text).collect(joining(", "));
    if (!members.equals(loggedMembers)) {
      loggedMembers = members;
      LOG.info("node {}: the members are {}", config.nodeId(), members);
      warnOfUnlistedVoters();
    }
  }

  private void warnOfUnlistedVoters() {
    List<String> listed = config.members().stream().map(Member::id).toList();
    List<String> unlisted =
        roster.voters().stream().map(Member::id).filter(id -> !listed.contains(id)).toList();
    boolean mayBootstrap = config.bootstrapRefusal(wallClock.instant()).isEmpty();
    if (mayBootstrap && !config.listener() && !unlisted.isEmpty()) {
      LOG.warn(
          "node {}: its member list omits the voters {} and bootstrap is on, so it could form a second cluster after losing its data: set bootstrap=false, or list all members",
          config.nodeId(),
          unlisted);
    }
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

  /** Whether neither the log nor the saved membership includes this node. */
  private boolean isOutside(RaftConfiguration members) {
    return members.getLogEntryIndex() < 0 && !directory.identity().isNamed();
  }

  private String notAMember() {
    return dataLoss().orElseGet(() -> advice.aboutSelf(config.self(), predecessor()));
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
    return roster.isMember() ? Optional.empty() : Optional.of(notAMember());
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
