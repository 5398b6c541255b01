package io.leasehold.store.member.ratis;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.testing.Proxies.proxy;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.FileTree;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.SnapshotFiles;
import io.leasehold.store.member.storage.SnapshotSchedule;
import io.leasehold.store.member.storage.SnapshotTaker;
import io.leasehold.store.member.storage.table.OpenTables;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.member.storage.table.TableReader;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.store.protocol.codec.Stamp;
import io.leasehold.store.protocol.codec.StampedBatch;
import io.leasehold.store.protocol.codec.UnreadableEntryException;
import io.leasehold.time.VirtualTime;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls the state machine as Ratis does, without a server. */
final class LeaseStateMachineTest {

  private static final SessionId A = new SessionId(1, 0xa);
  private static final long TTL = Duration.ofSeconds(10).toNanos();
  private static final long TERM = 3;
  private static final Instant CREATION = Instant.ofEpochSecond(1_700_000_000L);
  private static final long TOKEN_BASE = 1_700_000_000L << 20;

  @TempDir Path root;
  private final BatchCodec batches = new BatchCodec(Limits.DEFAULT);
  private final VirtualTime time = new VirtualTime();
  private final Leadership leadership = new Leadership();
  private final RecordingListener listener = new RecordingListener();
  private final Log log = new Log();
  private DataDirectory directory;
  private LeaseStateMachine machine;
  private SnapshotTaker taker;

  private RaftGroupId group;

  @BeforeEach
  void start() throws IOException {
    StoreConfig config =
        StoreConfig.of("c", "n1", List.of(new Member("n1", "127.0.0.1", 1)), root.resolve("n1"));
    directory = DataDirectory.open(config);
    if (!directory.identity().hasGroup()) {
      RaftPeer self = RaftPeer.newBuilder().setId(directory.identity().peer()).build();
      directory.enter(RaftGroup.valueOf(RaftGroupId.randomId(), self), true);
    }
    group = directory.identity().groupId();
    machine =
        new LeaseStateMachine(
            directory,
            new LeaseMachine(Limits.DEFAULT),
            batches,
            leadership,
            time,
            Clock.fixed(CREATION, ZoneOffset.UTC),
            0,
            () -> listener);
    Storage storage = new Storage(directory.raft().resolve(group.getUuid().toString()));
    storage.format();
    // Ratis saves the membership before it applies any other entry.
    Files.write(
        directory.configurationFile().file(),
        LogEntryProto.newBuilder()
            .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
            .build()
            .toByteArray());
    machine.initialize(server(), group, storage);
    taker =
        new SnapshotTaker(
            "n1",
            machine::table,
            machine.snapshots(),
            new SnapshotSchedule(1 << 20, Duration.ofHours(1), time),
            log,
            machine.fatalErrors()::fail,
            time);
  }

  private long snapshot() {
    return taker.take().join();
  }

  /** A fake Raft log that records purges. */
  private static final class Log implements SnapshotTaker.Log {
    volatile long flushed = Long.MAX_VALUE;
    volatile long shared = Long.MAX_VALUE;
    final List<Long> purged = new CopyOnWriteArrayList<>();

    @Override
    public long flushedIndex() {
      return flushed;
    }

    @Override
    public long sharedIndex() {
      return shared;
    }

    @Override
    public void purge(long index) {
      purged.add(index);
    }
  }

  @AfterEach
  void stop() throws IOException {
    taker.close();
    machine.close();
    directory.close();
  }

  private void restart() throws IOException {
    stop();
    logUpTo(machine.getLastAppliedTermIndex().getIndex());
    start();
  }

  /** Creates an empty segment whose name says that the log reaches this index. */
  private void logUpTo(long index) throws IOException {
    Files.writeString(log().resolve("log_0-" + index), "");
  }

  private Path snapshots() {
    return log().resolveSibling("sm");
  }

  /** Leaves a snapshot of entry 2, which granted a lease. */
  private void snapshotOfOneLease() {
    apply(1, open());
    apply(2, acquire(2, "printer"));
    snapshot();
  }

  private void stopAndLoseTheTable() throws IOException {
    stop();
    FileUtils.deleteFully(directory.table());
  }

  private Path log() {
    return directory.raft().resolve(group.getUuid() + "/current");
  }

  // Applying

  @Test
  void appliesEntriesInOrderAndRepliesToEach() {
    assertThat(follow(1, open()).replies()).containsExactly(new Reply.SessionOpened());
    assertThat(follow(2, acquire(2, "printer")).replies()).containsExactly(new Reply.Granted(1));

    assertThat(listener.calls).containsExactly("applied 1", "applied 2");
    assertThat(machine.appliedIndex()).isEqualTo(2);
    assertThat(machine.getLastAppliedTermIndex().getIndex()).isEqualTo(2);
    assertThat(machine.appliedState().leases()).isEqualTo(1);
  }

  @Test
  void localProposalGetsItsRepliesDirectlyInsteadOfThroughTheRetryCache() {
    leadWithOpenGate();
    ProposedMessage proposal =
        new ProposedMessage(List.of(open()), ByteString.copyFrom(batches.encode(open())));
    TransactionContext started = machine.startTransaction(request(proposal));
    var _ = started.initLogEntry(TERM, 2);
    assertThat(proposal.replies()).isEmpty();

    assertThat(machine.applyTransaction(started).join()).isEqualTo(Message.EMPTY);
    assertThat(proposal.replies()).containsExactly(listener.replies.getLast());
  }

  @Test
  void listenerIsNotifiedOnlyAfterTheTableIsUpdated() {
    List<Long> indexInTable = new ArrayList<>();
    listener.whenApplied =
        () -> {
          try (TableReader view = machine.reader()) {
            indexInTable.add(view.appliedIndex());
          }
        };

    apply(1, open());
    apply(2, acquire(2, "printer"));

    assertThat(indexInTable).containsExactly(1L, 2L);
  }

  @Test
  void restartSkipsEntriesThatAreAlreadyInTheTable() throws IOException {
    apply(1, open());
    apply(2, acquire(2, "printer"));
    restart();
    listener.calls.clear();

    assertThat(apply(1, open())).isEqualTo(Message.EMPTY);
    assertThat(apply(2, acquire(2, "printer"))).isEqualTo(Message.EMPTY);
    assertThat(follow(3, acquire(3, "scanner")).replies()).containsExactly(new Reply.Granted(2));

    assertThat(listener.calls).containsExactly("applied 3");
  }

  @Test
  void entryWithoutABatchAdvancesTheIndexAndNotifiesTheListener() {
    apply(1, open());

    machine.notifyTermIndexUpdated(TERM, 2);

    assertThat(listener.calls).containsExactly("applied 1", "passed 2");
    assertThat(machine.appliedIndex()).isEqualTo(2);
  }

  @Test
  void batchOfAnUnknownSessionGetsAReplyAndIsNotFatal() {
    assertThat(follow(1, acquire(2, "printer")).status())
        .isEqualTo(BatchReply.Status.SESSION_UNKNOWN);

    assertThat(machine.fatalErrors().reason()).isEmpty();
  }

  // Fatal errors

  @Test
  void corruptEntryStopsTheMemberAndIsReportedByIndex() {
    apply(1, open());

    assertThatThrownBy(() -> apply(2, ByteString.copyFrom("noise", StandardCharsets.UTF_8)))
        .isInstanceOf(UnreadableEntryException.class);

    assertThat(listener.calls).hasSize(2);
    assertThat(listener.calls.get(1))
        .startsWith("failed: this member cannot apply entry 2: log entry 2 is corrupt: ")
        .doesNotContain("disk");
    assertThat(machine.fatalErrors().reason())
        .contains(listener.calls.get(1).substring("failed: ".length()));
    assertThat(machine.appliedIndex()).as("nothing of it is applied").isEqualTo(1);
  }

  @Test
  void entryOfANewerVersionStopsTheMemberAndAsksForAnUpgrade() {
    ByteString newer = ByteString.copyFrom(new byte[] {1 << 3, 99});

    assertThatThrownBy(() -> apply(1, newer)).isInstanceOf(UnreadableEntryException.class);

    assertThat(machine.fatalErrors().reason().orElseThrow())
        .contains("entry 1")
        .contains("written by a newer version (format 99, this node reads 3): upgrade this node");
    assertThat(machine.fatalErrors().outlastsRestart()).isTrue();
  }

  static List<Throwable> lastingCauses() {
    return List.of(
        TableException.corrupt("simulated", null),
        new ChecksumException("simulated", 0),
        new StoreStartException("simulated", null),
        new NoSuchMethodError("simulated"));
  }

  @ParameterizedTest
  @MethodSource("lastingCauses")
  void damageAndDependencyConflictsOutlastARestart(Throwable cause) {
    machine.notifyLogFailed(new IOException(cause), null);

    assertThat(machine.fatalErrors().outlastsRestart()).isTrue();
  }

  static List<Throwable> processCauses() {
    return List.of(
        new OutOfMemoryError("simulated"),
        new InterruptedException(),
        new ExceptionInInitializerError("simulated"));
  }

  @ParameterizedTest
  @MethodSource("processCauses")
  void failuresOfTheProcessDoNotOutlastARestart(Throwable cause) {
    machine
        .fatalErrors()
        .failPermanently("this member cannot read its log", new IOException(cause));

    assertThat(machine.fatalErrors().outlastsRestart()).isFalse();
  }

  @Test
  void writeErrorDoesNotOutlastARestartWhateverFailsNext() {
    machine.notifyLogFailed(new IOException("simulated"), null);
    machine
        .fatalErrors()
        .failPermanently("this member cannot read its log", new IOException("closed"));

    assertThat(machine.fatalErrors().outlastsRestart()).isFalse();
  }

  @Test
  void failureIsReportedOnce() {
    ByteString noise = ByteString.copyFrom("noise", StandardCharsets.UTF_8);

    assertThatThrownBy(() -> apply(1, noise)).isInstanceOf(UnreadableEntryException.class);
    assertThatThrownBy(() -> apply(1, noise)).isInstanceOf(UnreadableEntryException.class);
    machine.notifyLogFailed(new IOException("No space left on device"), null);

    assertThat(listener.calls).hasSize(1);
  }

  @Test
  void logWriteFailureStopsTheMemberAndGivesARemedy() {
    machine.notifyLogFailed(new IOException("No space left on device"), null);

    assertThat(listener.calls)
        .containsExactly(
            "failed: this member cannot write its log (No space left on device): fix this I/O error in %s and start this node again"
                .formatted(root.resolve("n1")));
  }

  // On the leader

  @Test
  void leaderAppliesTheSameStampedBatchThatItLogs() {
    leadWithOpenGate();
    apply(2, open());
    time.advance(Duration.ofMillis(7));

    TransactionContext started = machine.startTransaction(request(acquire(3, "printer")));
    LogEntryProto entry = started.initLogEntry(TERM, 3);
    Message response = machine.applyTransaction(started).join();

    assertThat(reply(response).replies()).containsExactly(new Reply.Granted(TOKEN_BASE + 1));
    StateMachineLogEntryProto logged = entry.getStateMachineLogEntry();
    assertThat(new EntryCodec(batches).decode(3, logged.getLogData().asReadOnlyByteBuffer()))
        .isEqualTo(started.getStateMachineContext());
  }

  @Test
  void leaderStampsATokenFloorOnlyUntilOneIsApplied() {
    leadWithOpenGate();
    apply(2, open());
    propose(3, acquire(3, "printer"));

    BatchReply second = propose(4, acquire(4, "scanner"));

    assertThat(second.replies()).containsExactly(new Reply.Granted(TOKEN_BASE + 2));
    assertThat(stampOf(machine.startTransaction(request(acquire(5, "plotter")))).tokenFloor())
        .isZero();
  }

  @Test
  void abandonSessionIsAccepted() {
    leadWithOpenGate();
    Batch abandon = Batch.of(new SessionId(1, 1), 2, List.of(new Command.AbandonSession()));

    assertThat(machine.startTransaction(request(abandon)).getException()).isNull();
  }

  @Test
  void combinedEntryIsAccepted() {
    leadWithOpenGate();
    Batch other = Batch.of(new SessionId(77, 77), 2, List.of());
    ByteString combined =
        CombinedCodec.join(
            List.of(
                ByteString.copyFrom(batches.encode(open())),
                ByteString.copyFrom(batches.encode(other))));

    assertThat(machine.startTransaction(request(Message.valueOf(combined))).getException())
        .isNull();
  }

  @Test
  void leaderAcceptsNoBatchBeforeItHasAppliedTheGatesEntry() {
    leadership.ready = true;
    TransactionContext gate = startLocally(LeaderStamp.OPEN_GATE);
    var _ = gate.initLogEntry(TERM, 1);
    List<Batch> others = List.of(open(), Placeholders.PROBE, Batch.ofStore(List.of()));
    assertThat(others)
        .allSatisfy(each ->
            assertThat(startLocally(each).getException()).hasMessageContaining("not ready yet"));

    machine.applyTransaction(gate).join();

    assertThat(others).allSatisfy(each -> assertThat(startLocally(each).getException()).isNull());
  }

  @Test
  void leaderWithAnOldDirectoryOpensTheGateOnlyAfterRaisingItsFormat() throws IOException {
    Path identity = root.resolve("n1/node.properties");
    Files.writeString(identity, Files.readString(identity).replace("format=3", "format=2"));
    restart();
    leadership.ready = true;
    assertThat(startLocally(LeaderStamp.OPEN_GATE).getException())
        .hasMessageContaining("not ready yet");

    assertThat(machine.passGate()).isTrue();

    assertThat(identity).content().contains("format=3");
    assertThat(startLocally(LeaderStamp.OPEN_GATE).getException()).isNull();
  }

  @Test
  void nonLeaderRejectsProposals() {
    TransactionContext refused = machine.startTransaction(request(open()));

    assertThat(refused.getException()).isInstanceOf(LeaderClock.NotLeadingException.class);
  }

  @Test
  void leaderRejectsMalformedOversizedAndSessionlessBatches() {
    leadWithOpenGate();
    ByteString noise = ByteString.copyFrom("noise", StandardCharsets.UTF_8);
    ByteString large = ByteString.copyFrom(new byte[BatchCodec.BYTES_MAX + 1]);
    ByteString stores =
        ByteString.copyFrom(batches.encode(Batch.ofStore(List.of(new Command.ExpireSession(A)))));

    assertThat(refusal(noise)).contains("malformed or unsupported batch");
    assertThat(refusal(large)).contains("is over the limit of " + BatchCodec.BYTES_MAX);
    assertThat(refusal(stores)).contains("only the leader itself");
    assertThat(machine.fatalErrors().reason()).isEmpty();
  }

  private String refusal(ByteString bytes) {
    Exception why = machine.startTransaction(request(Message.valueOf(bytes))).getException();
    return String.valueOf(why == null ? null : why.getMessage());
  }

  @Test
  void localProposalIsMarkedAsPossiblyLoggedBeforeTheAppend() {
    leadWithOpenGate();
    ProposedMessage message =
        new ProposedMessage(List.of(open()), ByteString.copyFrom(batches.encode(open())));
    TransactionContext started = machine.startTransaction(request(message));
    assertThat(message.mayBeInLog()).isFalse();

    machine.preAppendTransaction(started);

    assertThat(message.mayBeInLog()).isTrue();
  }

  @Test
  void listenerIsNotifiedOfLeadershipChanges() {
    RaftGroupMemberId self = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), group);

    machine.notifyLeaderChanged(self, RaftPeerId.valueOf("n2"));
    machine.notifyLeaderChanged(self, null);
    machine.notifyLeaderReady();
    machine.notifyNotLeader(List.of());

    assertThat(listener.calls)
        .containsExactly("leader Optional[n2]", "leader Optional.empty", "leads", "follows");
  }

  // Snapshots

  @Test
  void snapshotExcludesLaterEntries() throws IOException {
    apply(1, open());
    apply(2, acquire(2, "printer"));
    assertThat(snapshot()).isEqualTo(2);
    apply(3, acquire(3, "scanner"));

    machine.pause();
    machine.reinitialize();

    assertThat(listener.calls).endsWith("applied 3", "replaced 2");
    assertThat(machine.appliedIndex()).isEqualTo(2);
    assertThat(machine.getLastAppliedTermIndex().getIndex()).isEqualTo(2);
    assertThat(machine.appliedState().leases()).isEqualTo(1);
    assertThat(follow(3, acquire(3, "scanner")).replies()).containsExactly(new Reply.Granted(2));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX's unprivileged symbolic links")
  void installSucceedsWhileRatisRenamesALogSegment() throws IOException {
    snapshotOfOneLease();
    // Like a segment that is renamed after the listing, a broken link is listed but unreadable.
    Files.createSymbolicLink(log().resolve("log_inprogress_3"), log().resolve("renamed"));

    machine.pause();
    machine.reinitialize();

    assertThat(listener.calls).endsWith("replaced 2");
    assertThat(machine.appliedState().leases()).isEqualTo(1);
  }

  @Test
  void snapshotWithoutNewEntriesReusesTheLastOne() {
    apply(1, open());

    assertThat(snapshot()).isEqualTo(1);
    assertThat(snapshot()).isEqualTo(1);
    assertThat(machine.takeSnapshot()).as("the index reported to Ratis").isEqualTo(1);
  }

  @Test
  void snapshotOfAnEmptyTableFails() {
    assertThatThrownBy(this::snapshot)
        .hasCauseInstanceOf(ProposeException.class)
        .hasMessageContaining("there is no data to snapshot yet");
    assertThat(machine.takeSnapshot()).as("the index reported to Ratis").isEqualTo(-1);
  }

  @Test
  void snapshotRequestFailsDuringAnInstall() throws IOException {
    apply(1, open());
    snapshot();
    apply(2, acquire(2, "printer"));
    machine.pause();

    assertThatThrownBy(this::snapshot)
        .hasCauseInstanceOf(ProposeException.class)
        .hasMessageContaining("no snapshot can be taken now");
    machine.reinitialize();

    assertThat(snapshot()).isEqualTo(1);
    assertThat(listener.calls).noneMatch(calls -> calls.startsWith("failed"));
  }

  @Test
  void installAbortsASnapshotInProgress() throws IOException {
    apply(1, open());
    log.flushed = 0;
    CompletableFuture<Long> waiting = taker.take();

    machine.pause();
    log.flushed = 1;

    assertThatThrownBy(waiting::join).hasCauseInstanceOf(ProposeException.class);
    assertThat(machine.snapshots().latest()).isEmpty();
    assertThat(listener.calls).noneMatch(calls -> calls.startsWith("failed"));
  }

  @Test
  void secondInstallIsRejectedWhileTheFirstIsInProgress() throws IOException {
    apply(1, open());
    snapshot();
    machine.pause();
    machine.pause(); // a retry after Ratis failed before replacing any file
    replaceSnapshots();

    assertThatThrownBy(machine::pause)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("is still being installed");
    assertThatThrownBy(machine::reinitialize).hasMessageContaining("is damaged");
  }

  @Test
  void secondInstallIsRejectedBrieflyAfterTheFirstCompletes() throws IOException {
    apply(1, open());
    snapshot();
    machine.pause();
    machine.reinitialize();

    assertThatThrownBy(machine::pause).isInstanceOf(IllegalStateException.class);
    time.advance(Duration.ofSeconds(1));
    machine.pause();
    machine.reinitialize();

    assertThat(listener.calls).endsWith("replaced 1", "replaced 1");
  }

  /** Replaces the snapshot as Ratis does, here with one whose name has the wrong index. */
  private void replaceSnapshots() throws IOException {
    Path snapshots = snapshots();
    Files.move(snapshots.resolve("snapshot.3_1"), snapshots.resolve("snapshot.3_9"));
  }

  @Test
  void crashBetweenTheTwoRenamesOfAnInstallLosesNothing() throws IOException {
    snapshotOfOneLease();
    stopAndLoseTheTable();
    Path snapshots = snapshots();
    Files.createDirectories(snapshots.resolveSibling("sm.tmp20200101-000000"));
    Files.move(snapshots, snapshots.resolveSibling("sm.tmp20200102-000000"));
    Path incoming = Files.createDirectories(snapshots.resolveSibling("tmp").resolve("snapshot-7"));
    Files.writeString(incoming.resolve("000008.sst"), "half of it");

    start();

    assertThat(machine.appliedState().leases()).isEqualTo(1);
    try (Stream<Path> left = Files.list(snapshots.resolveSibling("."))) {
      assertThat(left.map(path -> String.valueOf(path.getFileName())))
          .containsExactlyInAnyOrder("current", "sm");
    }
  }

  @Test
  void errorDuringASnapshotStopsTheMemberAndFailsTheRequests() {
    SnapshotTaker failing =
        new SnapshotTaker(
            "n1",
            () -> {
              throw new OutOfMemoryError("simulated");
            },
            machine.snapshots(),
            new SnapshotSchedule(1 << 20, Duration.ofHours(1), time),
            log,
            machine.fatalErrors()::fail,
            time);

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(failing.take()::join)
          .hasCauseInstanceOf(ProposeException.class)
          .hasMessageContaining("cannot take a snapshot");
    }
    assertThat(listener.calls).hasSize(1).first().asString().contains("cannot take a snapshot");
  }

  @Test
  void snapshotWaitsUntilTheLogIsFlushedToItsIndex() {
    apply(1, open());
    log.flushed = 0;
    CompletableFuture<Long> taken = taker.take();
    assertThat(taker.take()).as("a concurrent request").isSameAs(taken);
    assertThat(machine.snapshots().latest()).isEmpty();

    log.flushed = 1;

    assertThat(taken.join()).isEqualTo(1);
  }

  @Test
  void logIsPurgedUpToThePreviousSnapshot() {
    apply(1, open());
    snapshot();
    assertThat(log.purged).isEmpty();
    apply(2, acquire(2, "printer"));
    snapshot();
    apply(3, acquire(3, "scanner"));
    snapshot();

    assertThat(log.purged).containsExactly(1L, 2L);
  }

  @Test
  void logIsRetainedForLaggingMembersUpToALimit() {
    log.shared = 0;
    for (int index = 1; index <= SnapshotFiles.RETAINED_MAX + 2; index++) {
      apply(index, index == 1 ? open() : acquire(index, "lease-" + index));
      snapshot();
    }
    assertThat(log.purged).last().isEqualTo(3L);
    assertThat(log.purged.subList(0, SnapshotFiles.RETAINED_MAX - 1)).containsOnly(1L);

    log.shared = SnapshotFiles.RETAINED_MAX + 2;
    snapshot();

    assertThat(log.purged).last().isEqualTo(SnapshotFiles.RETAINED_MAX + 1L);
  }

  @Test
  void restartResumesAtTheTablesAppliedIndex() throws IOException {
    apply(1, open());
    for (int index = 2; index <= RocksLeaseTable.ENTRIES_PER_FLUSH + 2; index++) {
      apply(index, acquire(index, "lease-" + index % 10));
    }

    restart();

    assertThat(machine.getLastAppliedTermIndex().getIndex())
        .isEqualTo(RocksLeaseTable.ENTRIES_PER_FLUSH + 2);
    assertThat(machine.takeSnapshot()).isEqualTo(RocksLeaseTable.ENTRIES_PER_FLUSH + 2);
  }

  /** Each start takes a snapshot, and no run is long enough for a scheduled one. */
  @Test
  void shortRunsKeepTheSnapshotsAndTheLogBounded() throws IOException {
    apply(1, open());
    int index = 1;
    for (int run = 1; run <= SnapshotFiles.RETAINED_MAX + 1; run++) {
      assertThat(log.purged).isEmpty();
      for (int i = 0; i <= RocksLeaseTable.ENTRIES_PER_FLUSH; i++) {
        index++;
        apply(index, acquire(index, "lease-" + index % 10));
      }
      restart();
      taker.tick();
      taker.close(); // waits for the snapshot thread
    }

    assertThat(log.purged).containsExactly(index - RocksLeaseTable.ENTRIES_PER_FLUSH - 1L);
    Path snapshots = snapshots();
    if (OS.WINDOWS.isCurrentOs()) {
      stop(); // The names of deleted links can last until the table closes its files.
    }
    assertThat(snapshots.toFile().list()).hasSize(2);
  }

  @Test
  void missingTableIsRebuiltFromTheSnapshot() throws IOException {
    snapshotOfOneLease();
    stopAndLoseTheTable();

    start();

    assertThat(machine.appliedIndex()).isEqualTo(2);
    assertThat(machine.appliedState().leases()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "MANIFEST-.*"})
  void tableThatHasLostAFileIsRejectedUntilItIsDeleted(String lost) throws IOException {
    snapshotOfOneLease();
    stop();
    Path gone = only(directory.table(), lost);
    Files.delete(gone);

    assertThatThrownBy(this::start)
        .isInstanceOf(TableException.class)
        .hasMessage(
            "the table in %s is missing the file %s"
                .formatted(directory.table(), gone.getFileName()));

    directory.close();
    FileUtils.deleteFully(directory.table());
    start();
    assertThat(machine.appliedState().leases()).isEqualTo(1);
  }

  private static Path only(Path parent, String name) throws IOException {
    List<Path> found = new FileTree(parent).findAll(name);
    assertThat(found).hasSize(1);
    return found.getFirst();
  }

  @Test
  void purgedLogWithoutASnapshotIsRejected() throws IOException {
    apply(1, open());
    stop();
    Files.writeString(log().resolve("log_54-61"), "");
    Files.writeString(log().resolve("log_62-70"), "");

    assertStartFails(this::start, "has lost its snapshots, and its log only begins at entry 54");

    directory.close();
    logUpTo(53);
    start();
  }

  @Test
  void missingLogIsDetectedEvenAfterACrash() throws IOException {
    apply(1, open());
    apply(2, acquire(2, "printer"));
    Path asOnDisk = root.resolve("crashed");
    copyTable(asOnDisk);
    stopAndLoseTheTable();
    Files.move(asOnDisk, directory.table());

    assertStartFails(this::start, "has lost the end of its log, which had entry 1 and is missing");

    directory.close();
    logUpTo(2);
    start();
  }

  /** Copies the table as a kill would leave it, without the unflushed writes. */
  private void copyTable(Path target) throws IOException {
    OpenTables.copyAsACrashLeavesIt(directory.table(), target);
  }

  @Test
  void logThatEndsBeforeTheTableIsRejected() throws IOException {
    for (int index = 1; index <= 10; index++) {
      apply(index, index == 1 ? open() : acquire(index, "lease-" + index));
    }
    stop();
    logUpTo(9);

    assertStartFails(this::start, "has lost the end of its log, which had entry 10 and ends at 9");

    directory.close();
    logUpTo(10);
    start();
  }

  @Test
  void emptySnapshotIsRejected() throws IOException {
    snapshotOfOneLease();
    stopAndLoseTheTable();
    Path snapshot = only(snapshots(), "snapshot.*");
    FileUtils.deleteFully(snapshot);
    Files.createDirectory(snapshot);

    assertStartFails(this::start, "the snapshot of entry 2", "is damaged");

    // The next start must not accept files left by the failed one.
    directory.close();
    assertThatThrownBy(this::start).isInstanceOf(StoreStartException.class);
  }

  @Test
  void corruptSnapshotIsRejectedAndTheTableIsKept() throws IOException {
    snapshotOfOneLease();
    apply(3, acquire(3, "scanner"));
    flipABitOf(tableFileOfTheSnapshot());

    machine.pause();
    assertStartFails(machine::reinitialize, "the snapshot of entry 2 is damaged");

    assertThat(listener.calls).last().asString().startsWith("failed: this member cannot install");
    stop();
    RocksLeaseTable left = RocksLeaseTable.open(directory.table());
    assertThat(left.appliedIndex()).isEqualTo(3);
    left.close();
  }

  private Path tableFileOfTheSnapshot() throws IOException {
    return new FileTree(only(snapshots(), "snapshot.*")).find(".*\\.sst");
  }

  private List<FileInfo> filesToSend() {
    return requireNonNull(machine.snapshots().getLatestSnapshot()).getFiles();
  }

  private void awaitRefusalToSend(String why) {
    await("the snapshot has been verified")
        .untilAsserted(() -> assertThatThrownBy(() -> filesToSend()).hasMessageContaining(why));
  }

  /**
   * Otherwise a new member could not join until the next snapshot, and would appear to be at fault.
   */
  @Test
  void corruptSnapshotIsReplacedInsteadOfSent() throws IOException {
    snapshotOfOneLease();
    flipABitOf(tableFileOfTheSnapshot());
    awaitRefusalToSend("is damaged");

    taker.tick();

    assertThat(snapshot()).as("nothing has been applied since").isEqualTo(2);
    await("the new snapshot has been verified")
        .ignoreExceptions()
        .until(() -> !filesToSend().isEmpty());
    assertThat(taker.warning()).isEmpty();
  }

  /** The snapshot and the table share the file through a hard link. */
  @Test
  void corruptTableIsReportedAndNotSent() throws IOException {
    snapshotOfOneLease();
    Path shared = tableFileOfTheSnapshot();
    Files.write(shared, withABitFlipped(shared)); // in place, so it also corrupts the table
    awaitRefusalToSend("is damaged");

    assertThatThrownBy(this::snapshot)
        .hasCauseInstanceOf(ProposeException.class)
        .hasMessageContaining("the table of this member is damaged");

    assertThat(taker.warning()).get().asString().contains("keep the data directory");
    assertThat(machine.fatalErrors().reason())
        .as("the member serves until the corrupt row is read")
        .isEmpty();
  }

  @Test
  void newLeaderWithACorruptTableStopsWithoutFailingTheApplyThread() {
    listener.onLead =
        () -> {
          throw TableException.corrupt("bad block", null);
        };

    machine.notifyLeaderReady();

    assertThat(machine.fatalErrors().reason().orElseThrow())
        .contains("bad block", "its table is damaged");
  }

  /** Replaces the file with a corrupt copy, so that the table's hard link stays intact. */
  private static void flipABitOf(Path file) throws IOException {
    byte[] bytes = withABitFlipped(file);
    PlatformFiles.CURRENT.deleteFrom(file.getParent(), file);
    Files.write(file, bytes);
  }

  private static byte[] withABitFlipped(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 4] ^= 1;
    return bytes;
  }

  @Test
  void snapshotThatCannotBeTakenStopsTheMember() throws IOException {
    apply(1, open());
    Path snapshots = snapshots();
    FileUtils.deleteFully(snapshots);
    Files.writeString(snapshots, "not a folder");

    assertThatThrownBy(this::snapshot).hasCauseInstanceOf(ProposeException.class);

    assertThat(listener.calls).hasSize(2);
    assertThat(listener.calls.get(1))
        .startsWith("failed: this member cannot take a snapshot")
        .contains(
            "fix this I/O error in %s and start this node again".formatted(root.resolve("n1")));
  }

  @Test
  void snapshotThatCannotBeInstalledStopsTheMember() {
    machine.pause();

    assertThatThrownBy(machine::reinitialize).isInstanceOf(IllegalStateException.class);

    assertThat(listener.calls).hasSize(1);
    assertThat(listener.calls.getFirst())
        .startsWith("failed: this member cannot install the leader's snapshot");
  }

  // Helpers that imitate Ratis

  private static Batch open() {
    return Batch.of(A, 1, List.of(new Command.OpenSession("n1", TTL)));
  }

  private static Batch acquire(long sequence, String name) {
    return Batch.of(
        A, sequence, List.of(new Command.Acquire(name, "a", TTL, sequence, false, false)));
  }

  /** Takes index 1. */
  private void leadWithOpenGate() {
    apply(1, LeaderStamp.OPEN_GATE);
    leadership.ready = true;
  }

  private TransactionContext startLocally(Batch batch) {
    return machine.startTransaction(
        request(new ProposedMessage(List.of(batch), ByteString.copyFrom(batches.encode(batch)))));
  }

  /** Applies a batch as a follower does, from its encoded bytes. */
  private Message apply(long index, Batch batch) {
    byte[] bytes = batches.encode(batch);
    byte[] header =
        new EntryCodec(batches)
            .header(new Stamp(index, TERM, 0), batches.format(batch), bytes.length);
    return apply(index, ByteString.copyFrom(header).concat(ByteString.copyFrom(bytes)));
  }

  /** A follower's response is empty, so the reply comes from the listener. */
  private BatchReply follow(long index, Batch batch) {
    assertThat(apply(index, batch)).isEqualTo(Message.EMPTY);
    return listener.replies.getLast();
  }

  private Message apply(long index, ByteString logData) {
    LogEntryProto entry =
        LogEntryProto.newBuilder()
            .setTerm(TERM)
            .setIndex(index)
            .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(logData))
            .build();
    return machine
        .applyTransaction(
            TransactionContext.newBuilder().setStateMachine(machine).setLogEntry(entry).build())
        .join();
  }

  private BatchReply propose(long index, Batch batch) {
    TransactionContext started = machine.startTransaction(request(batch));
    var _ = started.initLogEntry(TERM, index);
    return reply(machine.applyTransaction(started).join());
  }

  private static BatchReply reply(Message message) {
    return ((ReplyMessage) message).replies().getFirst();
  }

  private static Stamp stampOf(TransactionContext started) {
    return ((StampedBatch) started.getStateMachineContext()).stamp();
  }

  private RaftClientRequest request(Batch batch) {
    return request(Message.valueOf(ByteString.copyFrom(batches.encode(batch))));
  }

  private RaftClientRequest request(Message message) {
    return RaftClientRequest.newBuilder()
        .setClientId(ClientId.randomId())
        .setServerId(RaftPeerId.valueOf("n1"))
        .setGroupId(group)
        .setCallId(1)
        .setMessage(message)
        .setType(RaftClientRequest.writeRequestType())
        .build();
  }

  /** Returns a stub that only provides the server id. */
  private static RaftServer server() {
    return proxy(RaftServer.class, (_, _, _) -> RaftPeerId.valueOf("n1"));
  }

  private static final class RecordingListener implements LeaseStateMachine.Listener {
    Runnable onLead = () -> {};
    final List<String> calls = new ArrayList<>();
    final List<BatchReply> replies = new ArrayList<>();
    Runnable whenApplied = () -> {};

    @Override
    public void begins(RaftServer server, RaftGroupId begun) {
      // No test checks this event.
    }

    @Override
    public void read(int bytes) {
      assertThat(bytes).isPositive();
    }

    @Override
    public void applied(long index, EntryOutcome outcome) {
      calls.add("applied " + index);
      replies.addAll(outcome.replies());
      whenApplied.run();
    }

    @Override
    public void replaced(long index) {
      calls.add("replaced " + index);
    }

    @Override
    public void passed(long index) {
      calls.add("passed " + index);
    }

    @Override
    public void leads() {
      onLead.run();
      calls.add("leads");
    }

    @Override
    public void follows() {
      calls.add("follows");
    }

    @Override
    public void leaderChanged(Optional<String> leader) {
      calls.add("leader " + leader);
    }

    @Override
    public void failed(String why) {
      calls.add("failed: " + why);
    }
  }

  private static final class Leadership implements LeaderClock.Leadership {
    boolean ready;

    @Override
    public long term() {
      return TERM;
    }

    @Override
    public boolean isReady() {
      return ready;
    }
  }

  /** A storage directory with the layout of Ratis. */
  private record Storage(Path path) implements RaftStorage, RaftStorageDirectory {

    void format() throws IOException {
      Path votes = getCurrentDir().toPath().resolve("raft-meta");
      Files.createDirectories(votes.getParent());
      Files.writeString(votes, "term=1\nvotedFor=n1\n");
    }

    @Override
    public RaftStorageDirectory getStorageDir() {
      return this;
    }

    @Override
    public File getRoot() {
      return path.toFile();
    }

    @Override
    public boolean isHealthy() {
      return true;
    }

    @Override
    public void initialize() {}

    @Override
    public RaftStorageMetadataFile getMetadataFile() {
      throw new UnsupportedOperationException("only Ratis uses the vote file");
    }

    @Override
    public CorruptionPolicy getLogCorruptionPolicy() {
      return CorruptionPolicy.EXCEPTION;
    }

    @Override
    public void close() {}
  }
}
