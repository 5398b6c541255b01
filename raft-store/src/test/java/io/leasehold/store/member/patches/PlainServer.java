package io.leasehold.store.member.patches;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.testing.FreePorts;
import io.leasehold.testing.Waits;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * A Ratis server without Leasehold's workarounds: n1 of a group whose other servers the test
 * impersonates. The tests that use it assert that a defect of ratis.md is still present. If one
 * fails after an upgrade, check whether the defect's workaround can be removed.
 */
final class PlainServer implements AutoCloseable {

  static final Duration LIMIT = Waits.LIMIT;
  private static final TimeDuration NEVER = TimeDuration.ONE_MINUTE.multiply(10);

  final List<RaftPeer> five =
      Stream.of("n1", "n2", "n3", "n4", "n5").map(PlainServer::peer).toList();
  final List<RaftPeer> three = five.subList(0, 3);
  final RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), three);

  /** The indexes of the snapshots that the state machine has loaded. */
  final List<Long> loaded = new CopyOnWriteArrayList<>();

  // A test replaces one of these to stall that step. Closing the server completes them.
  volatile CompletableFuture<Void> flush = CompletableFuture.completedFuture(null);
  volatile CompletableFuture<Void> truncation = CompletableFuture.completedFuture(null);
  volatile CompletableFuture<Void> reload = CompletableFuture.completedFuture(null);

  /** Keeps Ratis from exiting the JVM. */
  private final Subscription globals = RatisGlobals.open();

  private final Path folder;
  private @Nullable RaftServer server;

  PlainServer(Path folder) {
    this.folder = folder;
  }

  private static RaftPeer peer(String id) {
    return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + FreePorts.next()).build();
  }

  /** Starts the server, which never starts an election by itself. */
  void start() throws IOException {
    start(NEVER);
  }

  /** Starts the server with an election timeout that applies after its first election. */
  void start(TimeDuration timeout) throws IOException {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(
        properties, Integer.parseInt(three.getFirst().getAddress().replaceFirst(".*:", "")));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, timeout);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, timeout.multiply(1.1));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, NEVER);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, NEVER.multiply(1.1));
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false); // as in Leasehold
    server =
        RaftServer.newBuilder()
            .setServerId(three.getFirst().getId())
            .setGroup(group)
            .setProperties(properties)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachine(new Machine())
            .build();
    server.start();
  }

  void stop() throws IOException {
    Stream.of(flush, truncation, reload).forEach(step -> step.complete(null));
    if (server != null) {
      server.close();
      server = null;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      stop();
    } finally {
      globals.close();
    }
  }

  RaftServer raft() {
    return Objects.requireNonNull(server);
  }

  RaftServer.Division division() {
    try {
      return raft().getDivision(group.getGroupId());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  RaftLog log() {
    return division().getRaftLog();
  }

  int voters() {
    return division().getRaftConf().getCurrentPeers().size();
  }

  /** Returns a path in the group's directory. */
  Path file(String name) {
    return folder.resolve(group.getGroupId().getUuid().toString()).resolve(name);
  }

  /** Returns n2 in an odd term, and n3 in an even one. */
  ScriptedPeer in(long term) {
    return new ScriptedPeer(
        three.get(term % 2 == 1 ? 1 : 2).getId(), term, division().getMemberId());
  }

  /** Requires the server to accept an append. */
  void append(AppendEntriesRequestProto request) throws IOException {
    assertThat(raft().appendEntries(request).getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  /** Requires the server to accept a chunk. */
  void install(InstallSnapshotRequestProto chunk) throws IOException {
    assertThat(raft().installSnapshot(chunk).getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
  }

  boolean grants(RequestVoteRequestProto request) throws IOException {
    return raft().requestVote(request).getServerReply().getSuccess();
  }

  /** Returns the only chunk of a snapshot from a term's leader. */
  InstallSnapshotRequestProto snapshot(long term, TermIndex last, LogEntryProto configuration) {
    String name = last.getTerm() + "_" + last.getIndex();
    return in(term).snapshot(name, last, Map.of(name, new byte[1]), configuration).getFirst();
  }

  /** Has no state. A snapshot is any file whose name is {@code <term>_<index>}. */
  private final class Machine extends BaseStateMachine {

    @Override
    public void initialize(RaftServer raft, RaftGroupId id, RaftStorage storage)
        throws IOException {
      super.initialize(raft, id, storage);
      getLifeCycle().startAndTransition(() -> {});
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
      File[] files = file("sm").toFile().listFiles((_, name) -> name.matches("\\d+_\\d+"));
      return Arrays.stream(Objects.requireNonNullElse(files, new File[0]))
          .<SnapshotInfo>map(file ->
              new FileListSnapshotInfo(
                  List.of(new FileInfo(file.toPath(), null)),
                  Long.parseLong(file.getName().replaceFirst("_.*", "")),
                  Long.parseLong(file.getName().replaceFirst(".*_", ""))))
          .max(Comparator.comparingLong(SnapshotInfo::getIndex))
          .orElse(null);
    }

    @Override
    public void pause() {
      if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
        getLifeCycle().transition(LifeCycle.State.PAUSED);
      }
    }

    @Override
    public void reinitialize() {
      SnapshotInfo snapshot = Objects.requireNonNull(getLatestSnapshot());
      setLastAppliedTermIndex(snapshot.getTermIndex());
      loaded.add(snapshot.getIndex());
      reload.join();
      getLifeCycle().startAndTransition(() -> {});
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
      return flush;
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
      return truncation;
    }
  }
}
