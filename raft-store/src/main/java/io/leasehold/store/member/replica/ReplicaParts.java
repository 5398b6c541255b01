package io.leasehold.store.member.replica;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.connections.ConnectionFilter;
import io.leasehold.store.member.connections.RefusalLog;
import io.leasehold.store.member.expiry.ExpiryLog;
import io.leasehold.store.member.expiry.ExpiryProposer;
import io.leasehold.store.member.expiry.ExpiryTable;
import io.leasehold.store.member.expiry.StalledExpiryWarning;
import io.leasehold.store.member.health.BlockedServerWarning;
import io.leasehold.store.member.health.LoopbackWarning;
import io.leasehold.store.member.membership.AutoReplacement;
import io.leasehold.store.member.membership.JoinCheck;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.membership.MembershipChange;
import io.leasehold.store.member.membership.ReplicationCheck;
import io.leasehold.store.member.membership.Successors;
import io.leasehold.store.member.membership.Watchdog;
import io.leasehold.store.member.meters.MicrometerRegistries;
import io.leasehold.store.member.patches.EventLoops;
import io.leasehold.store.member.patches.RatisThreads;
import io.leasehold.store.member.patches.ServerStart;
import io.leasehold.store.member.patches.election.ElectionTrigger;
import io.leasehold.store.member.patches.election.PreVoteFilter;
import io.leasehold.store.member.patches.election.SentVotes;
import io.leasehold.store.member.patches.election.TiedPreVotes;
import io.leasehold.store.member.patches.files.UnreadableLog;
import io.leasehold.store.member.patches.replication.LogAppenders;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.peers.MemberChannels;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.store.member.peers.PeerNetwork;
import io.leasehold.store.member.peers.Reconnector;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.port.admin.ClientUsage;
import io.leasehold.store.member.port.admin.MemberCalls;
import io.leasehold.store.member.port.admin.QuorumGuard;
import io.leasehold.store.member.port.admin.ServingCheck;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Overload;
import io.leasehold.store.member.ratis.FormatTags;
import io.leasehold.store.member.ratis.ForwardedProposals;
import io.leasehold.store.member.ratis.KnownGroup;
import io.leasehold.store.member.ratis.LeaderStamp;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.ProposalThread;
import io.leasehold.store.member.ratis.Proposer;
import io.leasehold.store.member.ratis.RatisSettings;
import io.leasehold.store.member.ratis.ReadIndex;
import io.leasehold.store.member.ratis.ReadIndexCalls;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.DiskMeasure;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.SnapshotSchedule;
import io.leasehold.store.member.storage.SnapshotTaker;
import io.leasehold.store.member.storage.backup.HolderWait;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.tls.AddressBook;
import io.leasehold.store.tls.MemberTls;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/**
 * Creates and connects the components of a replica. Only {@link Replica} refers to this class;
 * every component is given the others that it uses.
 */
final class ReplicaParts {

  /** The longest time between snapshots, unless the log is idle. */
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofHours(1);

  final StoreConfig config;
  final DataDirectory directory;
  final Supervisor supervisor;
  private final Ticker ticker;
  private final Clock wallClock;
  private final EventLoops eventLoops = new EventLoops();
  private final RatisThreads ratisThreads;
  final NodeTimer timer;

  /** Checks the data directory, and may wait for the disk. It has no timeouts. */
  private final NodeTimer disk;

  /** Scans the table for expiries, which must not wait for any other file. */
  private final NodeTimer expiryScans;

  private final ProposalThread proposals;
  final MemberCalls memberCalls;
  private final MemberChannels channels;
  private final Roster roster;
  private final Routes routes;
  private final PeerTimers timers = new PeerTimers();
  private final PauseDetector pauses;
  private final Successors successors;
  final LocalServer local;
  final Membership membership;
  final WatchHub watchers;
  final ReplicaReads reads;
  private final ReadIndexCalls readCalls;
  private final ReadIndex readIndex;
  private final LogAppenders appenders;
  final LeaseStateMachine stateMachine;
  final Proposer proposer;
  final Operations operations;
  final MembershipChange membershipChange;
  private final SnapshotSchedule snapshotSchedule;
  final SnapshotTaker snapshots;
  final LeaderChecks leaderChecks;
  final RefusalLog refusals;
  final Optional<MemberTls> tls;
  final ReplicaReport report;
  final Accounts accounts;
  final ClientUsage clientUsage;
  final UsageMonitor usage;
  private final Subscription ratisMeters;
  private final AddressBook addresses;
  private final LeaseStateMachine.Listener events;
  private final ReplicaMonitor monitor;

  /** Cached, because every request needs it. */
  private volatile Duration quorumSyncTime = Duration.ZERO;

  /**
   * @param stop stops the replica after a fatal error
   * @param opened collects the steps that undo a construction that fails halfway
   */
  ReplicaParts(
      StoreConfig config,
      DataDirectory directory,
      Ticker ticker,
      Clock wallClock,
      Supervisor supervisor,
      Consumer<String> stop,
      Supplier<CompletableFuture<ClusterReport>> checkMembers,
      BooleanSupplier closing,
      BooleanSupplier closed,
      Deque<Runnable> opened) {
    this.config = config;
    this.directory = directory;
    this.supervisor = supervisor;
    this.ticker = ticker;
    this.wallClock = wallClock;
    String node = config.nodeId();

    // Threads
    this.timer = openTimer("", opened);
    this.disk = openTimer("-disk", opened);
    this.expiryScans = openTimer("-expiry", opened);
    this.proposals = new ProposalThread(node, ticker, supervisor::abort);
    proposals.start();
    opened.push(proposals::close);

    // Peers
    String self = directory.identity().peer().toString();
    this.ratisMeters = MicrometerRegistries.retainGlobally(self);
    opened.push(ratisMeters::close);
    this.routes = new Routes(ticker);
    this.refusals = new RefusalLog(node, ticker);
    this.addresses = new AddressBook(this::groupMembers);
    this.tls = openTls(opened);
    this.channels =
        new MemberChannels(
            self, Optional.of(config.self()), tls.map(MemberTls::forCalling), routes);
    this.roster =
        new Roster(
            config, directory.identity().peer(), directory.identity()::addressOf, this::connect);
    opened.push(roster::close);
    this.successors = new Successors(roster, timer);
    this.local = new LocalServer(roster::peer, proposals, this::isGateOpen);
    directory.logEvents().useTerm(local::term);
    this.ratisThreads = new RatisThreads(local);
    this.pauses = new PauseDetector(node, ticker);
    this.membership = newMembership();

    // The log and the table
    BatchCodec batches = new BatchCodec(Limits.DEFAULT);
    ForwardedProposals forwarded = new ForwardedProposals(ticker);
    this.watchers = new WatchHub(supervisor::abort);
    this.stateMachine = newStateMachine(batches);
    this.proposer =
        new Proposer(node, directory.identity()::groupId, local, roster, batches, forwarded);
    this.appenders = newAppenders();
    CommitRequests commits = new CommitRequests(local::hasCommitted, proposer::queryLeader, timer);
    this.readCalls = new ReadIndexCalls(self, local, stateMachine, proposer);
    this.readIndex = new ReadIndex(self, readCalls, ticker, timer);
    this.reads = new ReplicaReads(config, stateMachine::reader, commits, readIndex::confirm, timer);
    this.snapshotSchedule =
        new SnapshotSchedule(config.snapshotLogBytes(), SNAPSHOT_INTERVAL, ticker);
    this.snapshots = newSnapshotTaker();

    // Clients and operators
    QuorumGuard guard = new QuorumGuard(checkMembers, ticker, timer);
    this.operations = new Operations(config, local, roster, proposer, guard, ticker, timer);
    this.memberCalls = new MemberCalls(channels, membership::clientAddress);
    this.accounts =
        new Accounts(
            config.clients(), stateMachine::appliedState, new Overload(this::commitTime, ticker));
    this.clientUsage = new ClientUsage(node, accounts, roster::members, memberCalls);
    this.usage = new UsageMonitor(node, accounts, clientUsage::ofCluster, ticker);
    this.membershipChange = newMembershipChange(guard);

    // Checks and events
    ElectionTrigger elections = new ElectionTrigger(local, roster::peer, timers);
    Checks checks = newChecks(elections);
    this.leaderChecks = newLeaderChecks(elections, forwarded);
    this.report = newReport(checks, closing, closed);
    LeaderAnnouncer leader = new LeaderAnnouncer(node, report::leader, this::leaderChanged);
    GateOpener gate = newGateOpener(leader);
    this.events = newEvents(checks, leader, gate, stop);
    this.monitor = newMonitor(checks, leader, gate, closed);
  }

  /** The components that only the report, the events and the monitor use. */
  private record Checks(
      ExpiryLog expiryLog,
      ExpiryProposer expiry,
      StalledExpiryWarning stalledExpiry,
      DiskChecks disk,
      PeerNetwork network,
      Reconnector reconnector,
      BlockedServerWarning blocked) {}

  // The constructor's steps. Each reads the fields that the constructor has assigned before it.

  private NodeTimer openTimer(String suffix, Deque<Runnable> opened) {
    NodeTimer thread = new NodeTimer("leasehold-" + config.nodeId() + suffix, supervisor::abort);
    opened.push(thread::close);
    return thread;
  }

  private Optional<MemberTls> openTls(Deque<Runnable> opened) {
    Optional<MemberTls> own =
        config
            .tls()
            .map(files ->
                MemberTls.open(
                    config, files, addresses, refusals::serverRejected, ticker, wallClock));
    own.ifPresent(it -> opened.push(it::close));
    return own;
  }

  private Membership newMembership() {
    return new Membership(
        config,
        directory,
        local,
        roster,
        routes,
        timers,
        pauses,
        new HolderWait(directory.identity().origin(), wallClock, ticker),
        ticker,
        timer,
        wallClock,
        this::condition,
        new MemberEvents());
  }

  private LeaseStateMachine newStateMachine(BatchCodec batches) {
    return new LeaseStateMachine(
        directory,
        new LeaseMachine(Limits.DEFAULT),
        batches,
        local,
        ticker,
        wallClock,
        config.fencingTokenFloor(),
        this::events);
  }

  private LogAppenders newAppenders() {
    // A leader with a corrupt log cannot catch followers up, so it must stop.
    return new LogAppenders(
        new UnreadableLog(
            ticker,
            e -> stateMachine.fatalErrors().failPermanently("this member cannot read its log", e)),
        timers,
        () -> quorumSyncTime,
        peer -> routes.target(Member.at(PeerIdentity.nameOf(peer.getId()), peer.getAddress())),
        new FormatTags(),
        supervisor::abort);
  }

  private SnapshotTaker newSnapshotTaker() {
    return new SnapshotTaker(
        config.nodeId(),
        stateMachine::table,
        stateMachine.snapshots(),
        snapshotSchedule,
        local,
        stateMachine.fatalErrors()::fail,
        timer);
  }

  private MembershipChange newMembershipChange(QuorumGuard guard) {
    return new MembershipChange(
        membership,
        local,
        roster,
        operations,
        guard,
        new JoinCheck(config, membership, roster, timer),
        new ServingCheck(memberCalls, ticker, timer)::await,
        ticker,
        timer);
  }

  private Checks newChecks(ElectionTrigger elections) {
    String node = config.nodeId();
    ExpiryTable expiryTable =
        new ExpiryTable(
            stateMachine::table,
            e -> stateMachine.fatalErrors().fail("this member cannot read its table", e));
    ExpiryProposer expiry =
        new ExpiryProposer(stateMachine.clock(), expiryTable, proposer::proposeHere, expiryScans);
    PeerNetwork network =
        new PeerNetwork(node, local, roster, channels, membership.polls(), timers, appenders);
    return new Checks(
        new ExpiryLog(node),
        expiry,
        new StalledExpiryWarning(node, stateMachine.clock(), expiry, this::canCommit),
        DiskChecks.of(
            config,
            directory,
            local,
            stateMachine,
            roster,
            membership.polls(),
            snapshots,
            elections,
            ticker),
        network,
        network.reconnector(local, ticker, timer),
        new BlockedServerWarning(node, local::checkBlocked, local::flushedIndex));
  }

  private LeaderChecks newLeaderChecks(ElectionTrigger elections, ForwardedProposals forwarded) {
    return new LeaderChecks(
        config,
        local,
        roster,
        routes,
        timers,
        elections,
        proposer,
        forwarded,
        membership.polls(),
        this::commitTimeAtOwnDisk,
        ticker,
        timer);
  }

  private ReplicaReport newReport(Checks checks, BooleanSupplier closing, BooleanSupplier closed) {
    return new ReplicaReport(
        config,
        local,
        stateMachine,
        roster,
        membership,
        routes,
        checks.reconnector(),
        checks.disk().stalls(),
        checks.disk().missingFiles(),
        checks.blocked(),
        checks.stalledExpiry(),
        leaderChecks.slowLeader,
        checks.disk().syncTimes(),
        tls,
        snapshotSchedule,
        snapshots,
        new DiskMeasure(config.nodeId(), directory, ticker),
        usage,
        supervisor,
        closing,
        closed);
  }

  private GateOpener newGateOpener(LeaderAnnouncer leader) {
    return new GateOpener(
        () -> local.isReady() && !isGateOpen(),
        stateMachine::passGate,
        disk,
        () -> proposer.proposeHere(LeaderStamp.OPEN_GATE).thenRun(leader::refresh));
  }

  private ReplicaEvents newEvents(
      Checks checks, LeaderAnnouncer leader, GateOpener gate, Consumer<String> stop) {
    return new ReplicaEvents(
        config.nodeId(),
        timer,
        local,
        stateMachine,
        roster,
        membership,
        proposer,
        appenders,
        checks.expiry(),
        checks.expiryLog(),
        snapshotSchedule,
        watchers,
        accounts,
        reads,
        request -> readCalls.respond(request, readIndex, appenders::tellCommitOnRequest),
        leader,
        gate,
        stop);
  }

  private ReplicaMonitor newMonitor(
      Checks checks, LeaderAnnouncer leader, GateOpener gate, BooleanSupplier closed) {
    BlockedServerWarning blocked = checks.blocked();
    Watchdog watchdog = new Watchdog(config, local, roster, membership, pauses, ticker);
    ReplicationCheck replication =
        new ReplicationCheck(config.nodeId(), local, roster, appenders::replicatesTo);
    Optional<AutoReplacement> autoReplacement =
        config.autoReplaceAfter().map(this::newAutoReplacement);
    return new ReplicaMonitor(
        directory,
        local,
        stateMachine,
        membership,
        checks.expiryLog(),
        leader,
        checks.disk().missingFiles(),
        List.of(
            () -> pauses.tick(leasesInUse()),
            () -> tls.ifPresent(MemberTls::tick),
            LoopbackWarning.of(config, ticker)::tick,
            proposals::tick,
            checks.expiry()::tick,
            checks.stalledExpiry()::tick),
        List.of(
            blocked.unlessBlocked(watchdog::tick),
            blocked.unlessBlocked(replication::tick),
            checks.disk().stalls()::tick,
            blocked.unlessBlocked(leaderChecks.fitness::tick),
            blocked::tick,
            leaderChecks.slowLeader::tick,
            checks.disk().corruption()::tick,
            this::watchMembers,
            checks.network()::tick,
            checks.reconnector()::tick,
            membership.polls()::tick,
            () -> autoReplacement.ifPresent(AutoReplacement::tick),
            gate::tick,
            usage::tick,
            snapshots::tick),
        closed);
  }

  private AutoReplacement newAutoReplacement(Duration delay) {
    return new AutoReplacement(
        config.nodeId(), delay, membership, local, roster, membershipChange, ticker, timer);
  }

  // What the components call

  private MemberLink connect(Member member) {
    addresses.add(member);
    return new MemberLink(member, channels, ticker, timer);
  }

  /**
   * Estimates the longest commit without queueing: a round trip to the leader and one from there to
   * a follower, a sync that is in progress, and the entry's own.
   */
  Duration commitTime() {
    return commitTime(quorumSyncTime);
  }

  private Duration commitTime(Duration syncTime) {
    return timers.roundTrip().plus(syncTime).multipliedBy(2);
  }

  /** Ignores the peers' disks, so that a leader's slow disk cannot postpone its replacement. */
  private Duration commitTimeAtOwnDisk() {
    return commitTime(report.syncTimes().median());
  }

  /** The state machine exists before its listener, and has no event until the server starts. */
  private LeaseStateMachine.Listener events() {
    return events;
  }

  private void leaderChanged(Optional<String> leader) {
    timer.execute(() -> leaderChecks.watch.leaderChanged(leader));
    proposer.leaderChanged(leader);
    watchers.leaderChanged(leader);
  }

  private boolean isGateOpen() {
    return stateMachine.isGateOpen();
  }

  private ReplicaCondition condition() {
    return report.condition();
  }

  /** Whether a majority is healthy, and this member is not overloaded. */
  private boolean canCommit() {
    return report.failureTolerance() >= 0 && !accounts.overload().isActive();
  }

  private boolean leasesInUse() {
    return local.leader().isPresent() && stateMachine.appliedState().leases() > 0;
  }

  private void watchMembers() {
    membership.watch().tick(stateMachine.appliedIndex(), local.leader().isPresent(), local.lead());
    String self = config.nodeId();
    List<String> voters = roster.voters().stream().map(Member::id).toList();
    String leader = local.leader().orElse(self);
    quorumSyncTime =
        membership.watch().quorumSyncTime(voters, leader, self, report.syncTimes().median());
  }

  void startChecks() {
    monitor.start(timer, disk);
    supervisor.start();
  }

  /** Throws if an essential thread has ended. Runs on the supervisor's thread. */
  void checkThreads() {
    eventLoops.check();
    boolean roleResumed = local.roleThreads().resume();
    if (!appenders.resume() && !roleResumed) {
      ratisThreads.check();
    }
  }

  ReplicaBackup newBackups() {
    return new ReplicaBackup(
        config,
        directory,
        stateMachine,
        local,
        report.blocked(),
        wallClock,
        ThreadContext.capture());
  }

  ClientBackend newClientBackend(LeaseStore store) {
    return new ClientBackend(store, directory, stateMachine, membership, report);
  }

  ReplicaShutdown newShutdown(RaftServer server, Subscription ratisGlobals) {
    return new ReplicaShutdown(
        config,
        directory,
        supervisor,
        timer,
        disk,
        expiryScans,
        proposals,
        local,
        stateMachine,
        roster,
        successors,
        membership,
        reads,
        watchers,
        snapshots,
        tls,
        ratisMeters,
        server,
        ratisGlobals);
  }

  /** Builds the Raft server, which the caller must start and close. */
  RaftServer newServer(ServerServiceDefinition admin) throws IOException {
    NodeIdentity identity = directory.identity();
    CallerGuard callers =
        new CallerGuard(
            config,
            identity.peer(),
            new KnownGroup(identity, local, stateMachine, roster, addresses, membership.callers()),
            refusals);
    TiedPreVotes ties = new TiedPreVotes(local);
    RaftProperties properties = RatisSettings.properties(config, directory.raft());
    Parameters parameters =
        RatisSettings.parameters(
            local.appendTarget(),
            List.of(membership.peerInfoService(), admin),
            local.roleThreads(),
            new SentVotes(local::voteSent),
            new PreVoteFilter(
                local, preVote -> leaderChecks.isJustReplaced(preVote) || ties.losesTie(preVote)),
            callers,
            new ConnectionFilter(
                config.nodeId(), tls, membership.callers()::connectionOpened, refusals, ticker),
            tls);
    appenders.addTo(properties, parameters);
    RaftServer.Builder builder =
        RaftServer.newBuilder()
            .setServerId(identity.peer())
            .setProperties(properties)
            .setParameters(parameters)
            // Formats an unused directory. DataDirectory has rejected a used one that lost its
            // state.
            .setOption(RaftStorage.StartupOption.RECOVER);
    if (identity.hasGroup()) {
      builder.setGroup(identity.groupToStart());
    }
    return ServerStart.build(config.nodeId(), builder, this::stateMachine);
  }

  /** Ratis lets callers add further groups to a server; reject them. */
  private StateMachine stateMachine(RaftGroupId group) {
    NodeIdentity identity = directory.identity();
    if (!identity.hasGroup() || !identity.groupId().equals(group)) {
      throw new IllegalArgumentException(
          "this node hosts a single Raft group and cannot join " + group);
    }
    return stateMachine;
  }

  private List<Member> groupMembers() {
    return local.isBound() ? roster.membersOf(local.division().getRaftConf()) : List.of();
  }

  private final class MemberEvents implements Membership.Listener {

    @Override
    public void membersChanged() {
      timer.execute(() -> leaderChecks.watch.leaderChanged(report.leader()));
    }

    @Override
    public void waits(String member, LeaderWait wait) {
      leaderChecks.heard(member, Optional.of(wait));
    }

    @Override
    public void dismissed() {
      stateMachine.fatalErrors().dismissed();
    }

    @Override
    public void failed(Exception cause) {
      stateMachine.fatalErrors().fail("this node cannot join its Raft group", cause);
    }
  }
}
