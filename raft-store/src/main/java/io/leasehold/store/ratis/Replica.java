package io.leasehold.store.ratis;

import io.leasehold.Subscription;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.ProposeException;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.StoreFigures;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.codec.BatchCodec;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.folder.BackupFile;
import io.leasehold.store.folder.DiskMeasure;
import io.leasehold.store.folder.NodeFolder;
import io.leasehold.store.folder.NodeIdentity;
import io.leasehold.store.folder.SnapshotSchedule;
import io.leasehold.store.folder.SnapshotTaker;
import io.leasehold.store.folder.StartFailures;
import io.leasehold.store.guard.AddressBook;
import io.leasehold.store.guard.Entrance;
import io.leasehold.store.guard.Exposure;
import io.leasehold.store.guard.MemberTls;
import io.leasehold.store.guard.RefusalLog;
import io.leasehold.store.members.Admission;
import io.leasehold.store.members.Awake;
import io.leasehold.store.members.CallerGuard;
import io.leasehold.store.members.MemberChannels;
import io.leasehold.store.members.MemberLink;
import io.leasehold.store.members.Membership;
import io.leasehold.store.members.MembershipChange;
import io.leasehold.store.members.Roster;
import io.leasehold.store.members.Watchdog;
import io.leasehold.store.meters.MicrometerRegistries;
import io.leasehold.store.rocks.TableException;
import io.leasehold.store.rocks.TableReader;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica, wired: the Raft server, the state machine and what belongs to them. Safe for many
 * threads.
 */
public final class Replica implements LeaseStore, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /**
   * How often the leader's clock is kept going, and the server looked after. Less often than {@link
   * LeaderClock#STEP_MAX} demands would slow lease time down; each look wakes a processor up.
   */
  private static final Duration TICK = Duration.ofMillis(200);

  /** How old a snapshot becomes at most before the next, unless nothing has happened. */
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofHours(1);

  private final StoreConfig config;
  private final NodeFolder folder;
  private final Clock wallClock;
  private final Supervisor supervisor;
  private final EventLoops eventLoops = new EventLoops();
  private final RatisThreads ratisThreads;
  private final NodeTimer timer;
  private final Roster roster;
  private final LocalServer local;
  private final Membership membership;
  private final WatchHub watchers = new WatchHub();
  private final ReplicaReads reads;
  private final LogAppenders appenders;
  private final LeaseStateMachine stateMachine;
  private final ExpiryProposer expiry;
  private final ExpiryLog expiryLog;
  private final Proposer proposer;
  private final Operations operations;
  private final MembershipChange membershipChange;
  private final SnapshotSchedule snapshotSchedule;
  private final SnapshotTaker snapshots;
  private final RaftServer server;
  private final Awake awake;
  private final Watchdog watchdog;
  private final LeaderWatch leaderWatch;
  private final SlowDisk slowDisk;
  private final DamagedTable damagedTable;
  private final RefusalLog refusals;
  private final Optional<MemberTls> tls;
  private final ReplicaReport report;
  private final Subscription embedding;
  private final Subscription ratisMeters;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final Object closingLock = new Object();
  private boolean serverClosed;

  /** Of the timer alone: done once the others have had the time to say why the server is dead. */
  private @Nullable CompletableFuture<Void> askedWhyDead;

  private final Object leaderLock = new Object();
  private Optional<String> toldLeader = Optional.empty();

  /**
   * @param opened collects the steps that undo a construction that fails halfway
   */
  private Replica(
      StoreConfig config,
      NodeFolder folder,
      Ticker ticker,
      Clock wallClock,
      Subscription embedding,
      Deque<Runnable> opened)
      throws IOException {
    this.config = config;
    this.folder = folder;
    this.embedding = embedding;
    this.wallClock = wallClock;
    this.supervisor = new Supervisor(config.nodeId(), this::checkThreads, this::stopAborted);
    this.timer = new NodeTimer("leasehold-" + config.nodeId(), supervisor::abort);
    opened.push(timer::close);
    this.snapshotSchedule =
        new SnapshotSchedule(config.snapshotLogBytes(), SNAPSHOT_INTERVAL, ticker);
    RaftPeerId self = folder.identity().peer();
    this.ratisMeters = MicrometerRegistries.retainGlobally(self.toString());
    opened.push(ratisMeters::close);
    this.refusals = new RefusalLog(config.nodeId(), ticker);
    AddressBook addresses = new AddressBook(this::groupMembers);
    this.tls =
        config
            .tls()
            .map(files -> MemberTls.open(config, files, addresses, refusals, ticker, wallClock));
    tls.ifPresent(own -> opened.push(own::close));
    MemberChannels channels = new MemberChannels(self.toString(), tls.map(MemberTls::forCalling));
    Function<Member, MemberLink> connect =
        member -> {
          addresses.add(member);
          return new MemberLink(member, channels, ticker, timer);
        };
    this.roster = new Roster(config, self, folder.identity()::addressOf, connect);
    opened.push(roster::close);
    this.local = new LocalServer(roster::peer);
    this.ratisThreads = new RatisThreads(local);
    this.awake = new Awake(config.nodeId(), ticker);
    this.membership =
        new Membership(
            config, folder, local, roster, awake, ticker, timer, new MembershipListener());
    Limits limits = Limits.DEFAULT;
    BatchCodec batches = new BatchCodec(limits);
    this.stateMachine =
        new LeaseStateMachine(
            folder,
            new LeaseMachine(limits),
            batches,
            local,
            ticker,
            wallClock,
            membership::sharedFormat,
            new Listener());
    this.proposer =
        new Proposer(
            config.nodeId(), folder.identity()::groupId, local, local::leader, roster, batches);
    this.operations = new Operations(config, local, roster, proposer, ticker, timer);
    this.membershipChange =
        new MembershipChange(
            membership,
            local,
            roster,
            operations,
            new Admission(config, membership, connect, timer),
            ticker,
            timer);
    this.reads = new ReplicaReads(config, stateMachine::reader, timer);
    this.snapshots =
        new SnapshotTaker(
            config.nodeId(),
            stateMachine::table,
            stateMachine.snapshots(),
            snapshotSchedule,
            local,
            stateMachine.departure()::fail,
            timer);
    this.expiryLog = new ExpiryLog(config.nodeId());
    this.expiry =
        new ExpiryProposer(stateMachine.clock(), this::look, proposer::proposeHere, timer);
    // A leader with a damaged log would keep out whoever lacks that part; the others have it.
    this.appenders =
        new LogAppenders(
            new UnreadableLog(
                ticker, e -> stateMachine.departure().fail("this member cannot read its log", e)),
            supervisor::abort);
    Candidacy candidacy = new Candidacy(local, roster);
    this.leaderWatch =
        new LeaderWatch(
            config.nodeId(), roster::voters, candidacy, new MemberLinks(roster), timer, ticker);
    this.slowDisk = new SlowDisk(config, local, ticker);
    this.damagedTable =
        new DamagedTable(config, () -> snapshots.warning().isPresent(), candidacy, ticker);
    this.report =
        new ReplicaReport(
            config,
            local,
            stateMachine,
            roster,
            membership,
            slowDisk,
            tls,
            snapshotSchedule,
            snapshots,
            new DiskMeasure(config.nodeId(), folder, ticker),
            supervisor,
            closed::get);
    this.watchdog = new Watchdog(config, local, roster, awake, ticker, timer);
    // Last, because only a server that was started can be closed.
    this.server =
        server(
            new CallerGuard(
                config,
                self,
                new KnownGroup(folder.identity(), local, roster, addresses),
                refusals),
            ticker);
  }

  private List<Command> look(Function<ExpiryView, List<Command>> question) {
    try (TableReader view = stateMachine.reader()) {
      return question.apply(view);
    }
  }

  private RaftServer server(CallerGuard callers, Ticker ticker) throws IOException {
    NodeIdentity identity = folder.identity();
    RaftProperties properties = RatisSettings.properties(config, folder.raft());
    Parameters parameters =
        RatisSettings.parameters(
            local,
            membership.introductions(),
            callers,
            new Entrance(config.nodeId(), tls, refusals, ticker),
            tls);
    appenders.addTo(properties, parameters);
    RaftServer.Builder builder =
        RaftServer.newBuilder()
            .setServerId(identity.peer())
            .setProperties(properties)
            .setParameters(parameters)
            // Formats a folder that has never been used; NodeFolder has refused any other without
            // its state.
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachineRegistry(this::stateMachine);
    if (identity.hasGroup()) {
      builder.setGroup(identity.groupToStart());
    }
    return ServerStart.asDaemon(config.nodeId(), builder::build);
  }

  /** Anybody may ask a server of Ratis to take part in another group, too. */
  private StateMachine stateMachine(RaftGroupId group) {
    NodeIdentity identity = folder.identity();
    if (!identity.hasGroup() || !identity.groupId().equals(group)) {
      throw new IllegalArgumentException("this node is in one group, and not in " + group);
    }
    return stateMachine;
  }

  /**
   * Starts a replica: when this returns it takes part in the group, which may not have a leader
   * yet.
   *
   * @param ticker the monotonic clock of this machine
   * @param wallClock read once in the life of a cluster
   * @throws StoreStartException with a sentence that says what to do
   */
  public static Replica start(StoreConfig config, Ticker ticker, Clock wallClock) {
    Deque<Runnable> opened = new ArrayDeque<>();
    try {
      StartChecks.run(config);
      Subscription embedding = Embedding.open();
      opened.push(embedding::close);
      Exposure.of(config)
          .ifPresent(
              why -> {
                throw new StoreStartException(why, null);
              });
      NodeFolder folder = NodeFolder.open(config);
      opened.push(folder::close);
      StartFailures.requireRoom(config);
      StartFailures.requireFreePort(config);
      Replica replica = new Replica(config, folder, ticker, wallClock, embedding, opened);
      opened.clear();
      opened.push(replica::close);
      return ServerStart.asDaemon(config.nodeId(), replica::start);
    } catch (IOException | RuntimeException | Error e) {
      for (Runnable close : opened) {
        try {
          close.run();
        } catch (RuntimeException | Error alsoFailed) {
          if (alsoFailed != e) {
            e.addSuppressed(alsoFailed);
          }
        }
      }
      throw StartFailures.explain(config, e);
    }
  }

  private Replica start() throws IOException {
    ServerStart.start(server);
    LOG.info(
        "node {} of cluster {} started on {}",
        config.nodeId(),
        config.cluster(),
        config.self().address());
    membership.start(server);
    tls.ifPresent(MemberTls::start);
    timer.repeat(TICK, this::tick);
    supervisor.start();
    return this;
  }

  private void checkThreads() {
    if (!report.isOver()) {
      eventLoops.check();
      ratisThreads.check();
    }
  }

  @Override
  public void abort(Throwable cause) {
    supervisor.abort(cause);
  }

  private void stopAborted(String why, Throwable cause) {
    stateMachine.departure().abort(why, cause);
    stateMachine.departure().reason().ifPresent(this::stop); // an earlier attempt may have failed
  }

  private void tick() {
    awake.tick();
    tls.ifPresent(MemberTls::tick);
    expiry.tick();
    Optional<String> leader = report.leader();
    if (!leader.equals(Optional.of(config.nodeId()))) {
      tellLeader(leader); // also when an older piece of news has overtaken a newer one
    }
    if (closed.get() || !local.isBound()) {
      return;
    }
    membership.follow();
    if (leader.isPresent()) {
      expiryLog.beginAfter(() -> Math.max(local.committedIndex(), local.lastIndex()));
    }
    if (local.isAlive()) {
      lookAfterFolder();
      watchdog.tick();
      slowDisk.tick();
      damagedTable.tick();
      membership.tick();
      snapshots.tick();
    } else if (askedWhyDead == null) {
      // The disk may be about to tell. Or the others have told it that it is no member any more,
      // by which Ratis stops it without a word.
      askedWhyDead = membership.ask();
    } else if (askedWhyDead.isDone()) {
      if (!local.isToStay()) {
        stateMachine.departure().dismissed();
      }
      stateMachine.departure().stopped(); // unless it is known why by now
    }
  }

  private void lookAfterFolder() {
    // A leader may apply what the others have on disk and it does not.
    folder.noteApplied(Math.min(stateMachine.appliedIndex(), local.flushedIndex()));
    try {
      if (folder.isVoteLost(local::term)) {
        throw new IOException("its file was left empty, as on a full disk");
      }
    } catch (IOException e) {
      stateMachine.departure().fail("this member cannot write its vote", e);
    }
    try {
      if (!folder.isStillOwn()) {
        throw new IOException("its node.lock was deleted, and another process has made a new one");
      }
    } catch (IOException e) {
      stateMachine.departure().fail("this member cannot keep others off its folder", e);
    }
  }

  /**
   * Takes this replica out of its group, for good: it cannot write its log, vote or table, and must
   * neither lead nor promise anything. The folder stays its own until it is closed.
   */
  private void stop(String why) {
    if (!stopped.compareAndSet(false, true)) {
      return;
    }
    try {
      LOG.error("node {} leaves its group: {}", config.nodeId(), why);
      reads.close(why);
      watchers.stopped(why);
      Thread stopping = new Thread(this::stopServer, "leasehold-" + config.nodeId() + "-stop");
      stopping.setDaemon(true);
      stopping.start();
    } catch (Error e) {
      stopped.set(false);
      supervisor.abort(e); // retries
    }
  }

  private void stopServer() {
    new ServerClosing("leasehold-" + config.nodeId() + "-stop", this::closeServer).run();
    supervisor.close();
    roster.close();
  }

  private void tellLeader(Optional<String> leader) {
    synchronized (leaderLock) {
      if (toldLeader.equals(leader)) {
        return;
      }
      toldLeader = leader;
      timer.execute(() -> leaderWatch.leaderChanged(leader));
    }
    proposer.leaderChanged(leader);
    LOG.info(
        "node {}: {}",
        config.nodeId(),
        leader.map(id -> id + " leads").orElse("no leader is known"));
    watchers.leaderChanged(leader);
  }

  @Override
  public long refused(PeerRefusal kind) {
    return refusals.count(kind);
  }

  private List<Member> groupMembers() {
    return local.isBound() ? roster.membersOf(local.division().getRaftConf()) : List.of();
  }

  /** What a guard may know. */
  private record KnownGroup(
      NodeIdentity identity, LocalServer local, Roster roster, AddressBook addresses)
      implements CallerGuard.Group {

    @Override
    public Optional<RaftGroupId> id() {
      return identity.hasGroup() ? Optional.of(identity.groupId()) : Optional.empty();
    }

    @Override
    public boolean has(String name) {
      List<Member> members =
          local.isBound() ? roster.membersOf(local.division().getRaftConf()) : roster.members();
      return members.stream().anyMatch(member -> member.id().equals(name));
    }

    @Override
    public boolean serves(RaftPeerId peer) {
      return !local.isBound() || !local.info().isLeader() || local.hasInGroup(peer);
    }

    @Override
    public void expect(Member member) {
      addresses.add(member);
    }
  }

  /** What follows from who is in the group. */
  private final class MembershipListener implements Membership.Listener {

    @Override
    public void membersChanged() {
      timer.execute(() -> leaderWatch.leaderChanged(report.leader()));
    }

    @Override
    public void dismissed() {
      stateMachine.departure().dismissed();
    }

    @Override
    public void failed(Exception cause) {
      stateMachine.departure().fail("this node cannot take part in its group", cause);
    }
  }

  /** Takes what the state machine tells to whom it concerns. */
  private final class Listener implements LeaseStateMachine.Listener {

    @Override
    public void begins(RaftServer server, RaftGroupId group) throws IOException {
      local.bind(server, group);
      membership.follow();
    }

    @Override
    public void read(int bytes) {
      snapshotSchedule.applied(bytes);
    }

    @Override
    public void applied(long index, Outcome outcome) {
      expiry.applied(outcome.changes());
      expiryLog.applied(index, outcome.events());
      watchers.applied(index, outcome.events());
      reads.applied(index);
      if (outcome.concernsOthers()) {
        appenders.tellCommit();
      }
    }

    @Override
    public void replaced(long index) {
      snapshotSchedule.installed();
      watchers.replaced(index);
      reads.applied(index);
    }

    @Override
    public void passed(long index) {
      reads.applied(index);
    }

    @Override
    public void leads() {
      try (TableReader view = stateMachine.reader()) {
        expiry.lead(view);
      }
      tellLeader(Optional.of(config.nodeId()));
      timer.execute(this::commitTokenFloor);
    }

    /** Only restored members know the token floor, so it must be in the log before others join. */
    private void commitTokenFloor() {
      if (folder.identity().origin().tokenFloor() > stateMachine.appliedState().lastToken()) {
        var unused = proposer.proposeHere(Batch.ofStore(List.of())); // The next leader retries.
      }
    }

    @Override
    public void follows() {
      expiry.follow();
    }

    /** That it leads itself this node tells when it is ready to. */
    @Override
    public void leaderChanged(Optional<String> leader) {
      if (!leader.equals(Optional.of(config.nodeId()))) {
        tellLeader(leader);
      }
    }

    @Override
    public void failed(String why) {
      stop(why);
    }
  }

  @Override
  public String node() {
    return config.nodeId();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    return serving(() -> proposer.propose(batch, attempt));
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(String to) {
    return serving(() -> operations.transferLeadership(to));
  }

  @Override
  public CompletionStage<Void> addMember(Member member) {
    return changingMembers(() -> membershipChange.add(member));
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return changingMembers(() -> membershipChange.remove(id));
  }

  /** With the members that the log has now: this node may have become one since the last tick. */
  private CompletionStage<Void> changingMembers(Supplier<CompletionStage<Void>> change) {
    if (local.isBound() && !report.isOver()) {
      membership.follow();
    }
    return serving(change);
  }

  @Override
  public CompletionStage<Long> snapshot() {
    return serving(snapshots::take);
  }

  /** Makes a call unless this replica has stopped. */
  private <T> CompletionStage<T> serving(Supplier<CompletionStage<T>> call) {
    Optional<String> no = report.failure().or(report::waitsFor);
    if (no.isPresent()) {
      return CompletableFuture.failedFuture(new ProposeException(no.get(), true, null));
    }
    try {
      return call.get();
    } catch (ProposeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public Subscription watch(Watcher watcher) {
    return watchers.add(watcher);
  }

  @Override
  public CompletionStage<Reading> readAt(long index) {
    return reads.readAt(index);
  }

  @Override
  public CompletionStage<TableDigest> digestAt(long index) {
    return reads.digestAt(index);
  }

  @Override
  public CompletionStage<Long> backup(Path file) {
    return backup(file, false);
  }

  /** Writes a backup, including the unapplied log unless a majority has confirmed the table. */
  public CompletionStage<Long> backup(Path file, boolean confirmed) {
    return serving(
        () ->
            CompletableFuture.supplyAsync(
                () -> backupNow(file, confirmed),
                backup -> new Thread(backup, "leasehold-" + config.nodeId() + "-backup").start()));
  }

  private long backupNow(Path file, boolean confirmed) {
    try {
      BackupFile.Source source =
          new BackupFile.Source(
              config.cluster(),
              folder.identity().origin().tokenFloor(),
              stateMachine.table(),
              confirmed ? Optional.empty() : Optional.of(local.division().getRaftLog()));
      return new BackupFile(file).write(source, folder.unfinishedBackup(), wallClock);
    } catch (IOException | TableException | IllegalStateException e) {
      throw new ProposeException(
          "no backup was written to %s: %s".formatted(file, e.getMessage()), true, e);
    }
  }

  @Override
  public StoreStatus status() {
    return report.status();
  }

  @Override
  public StoreFigures figures() {
    return report.figures();
  }

  /** Gives the leadership away if it can, and stops; bounded in time, idempotent. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      supervisor.close();
      try {
        handOver();
      } finally {
        new ServerClosing("leasehold-" + config.nodeId() + "-close", this::closeAll).run();
        ratisMeters.close();
        embedding.close();
      }
    }
  }

  private void handOver() {
    if (config.closeTimeout().isZero() || !local.isBound() || stopped.get()) {
      return;
    }
    try {
      boolean done =
          local
              .handOver(config.electionTimeoutMax(), config.closeTimeout())
              .get(config.closeTimeout().toMillis(), TimeUnit.MILLISECONDS);
      LOG.debug("node {}: leadership handed over: {}", config.nodeId(), done);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.info("node {}: nobody has taken the leadership over in time", config.nodeId());
    }
  }

  /** Whoever comes second waits for the first, and finds it done. */
  private void closeServer() {
    synchronized (closingLock) {
      if (serverClosed) {
        return;
      }
      serverClosed = true;
      membership.close();
      snapshots.stop();
      try {
        server.close(); // first of all: it must not lead any more
        if (local.isBound()) {
          folder.keepTerm(local.term());
        }
      } catch (IOException | RuntimeException | Error e) {
        LOG.warn("the Raft server of node {} has not closed cleanly", config.nodeId(), e);
      }
      local.endStrays();
      if (!local.isBound() && folder.identity().hasGroup()) {
        ServerStart.releaseRemains(
            RaftGroupMemberId.valueOf(server.getId(), folder.identity().groupId()));
      }
      snapshots.close();
    }
  }

  /** Ratis does so only if the server has started. */
  private void closeTable() {
    try {
      stateMachine.close();
    } catch (IOException | RuntimeException e) {
      LOG.warn("the table of node {} has not closed cleanly", config.nodeId(), e);
    }
  }

  private void closeAll() {
    closeServer();
    closeTable();
    reads.close("the node is closed");
    roster.close();
    timer.close();
    tls.ifPresent(MemberTls::close);
    folder.close();
    LOG.info("node {} closed", config.nodeId());
  }
}
