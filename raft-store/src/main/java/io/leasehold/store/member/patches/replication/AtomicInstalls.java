package io.leasehold.store.member.patches.replication;

import io.leasehold.store.member.patches.FollowerServer;
import io.leasehold.store.member.patches.files.ConfigurationHistory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Makes InstallSnapshot follow the Raft paper (figure 13), however late a chunk is. Thread-safe.
 *
 * <p>Ratis never sees a chunk's configuration, which it would adopt whatever it replies; {@link
 * ConfigurationHistory} adopts it with the snapshot.
 *
 * <p>Ratis does not compare the snapshot with the log. If the log has the snapshot's last entry,
 * Ratis would move the flush index back and fail at the next write, so that entry is committed
 * instead. If the log has another entry there, Ratis would keep the log, and could later replicate
 * its uncommitted entries as committed ones. The log is truncated there, so Ratis discards it all.
 *
 * <p>Ratis checks a chunk's number but not its transfer, so it can publish a snapshot that lacks a
 * file. Only the transfer that started last may continue.
 */
public final class AtomicInstalls implements ServerInterceptor {

  private static final String INSTALL =
      RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName();

  private final Server server;

  /** The id of the transfer that started last. Guarded by the server's monitor. */
  private String transfer = "";

  AtomicInstalls(Server server) {
    this.server = server;
  }

  /** The local Raft server. */
  public interface Server extends FollowerServer {

    long term();

    /** Returns the log's entry at an index; empty if it is committed or missing. */
    Optional<TermIndex> uncommittedEntry(long index);

    /** Removes the entries from an index on; completes when that is durable. */
    CompletableFuture<?> truncate(long index);

    /** See {@link ConfigurationHistory#offering}. */
    void offering(InstallSnapshotRequestProto chunk, Runnable process);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!call.getMethodDescriptor().getFullMethodName().equals(INSTALL)) {
      return next.startCall(call, headers);
    }
    LeaderStream<Q, R> stream = new LeaderStream<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(stream, headers)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof InstallSnapshotRequestProto request) {
          Q bare =
              stream.cast(request.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
          receive(request, () -> super.onMessage(bare))
              .ifPresent(why -> stream.fail(why, request.getServerRequest().getCallId()));
        } else {
          super.onMessage(message);
        }
      }
    };
  }

  /** Returns why the chunk was not processed, if it was not. */
  private Optional<String> receive(InstallSnapshotRequestProto request, Runnable process) {
    if (!server.isBound()) {
      return Optional.of("this member has no group yet");
    } else if (!request.hasSnapshotChunk()) {
      return Optional.of("the request has no snapshot chunk");
    }
    long leaderTerm = request.getLeaderTerm();
    TermIndex last = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    if ((!server.isSettledFor(leaderTerm) || hasUncommitted(last))
        && !server.await(server.append(heartbeat(request)))) {
      return Optional.of("this member is stopping");
    }
    synchronized (server.lock()) {
      if (!server.isSettledFor(leaderTerm)) {
        return Optional.of("this member is not a follower");
      }
      Optional<String> refusal =
          server.term() == leaderTerm ? prepare(request.getSnapshotChunk()) : Optional.empty();
      if (refusal.isEmpty()) {
        server.offering(request, process);
      }
      return refusal;
    }
  }

  /** Prepares for a chunk of the current leader, or returns why Ratis must not get it. */
  private Optional<String> prepare(SnapshotChunkProto chunk) {
    TermIndex last = TermIndex.valueOf(chunk.getTermIndex());
    if (chunk.getRequestIndex() == 0) {
      transfer = chunk.getRequestId();
    } else if (!chunk.getRequestId().equals(transfer)) {
      return Optional.of("another snapshot transfer has started");
    }
    if (hasUncommitted(last)) {
      return Optional.of("entry " + last.getIndex() + " is not on disk yet");
    }
    // The snapshot's entry is committed, so another at its index never will be.
    if (server.uncommittedEntry(last.getIndex()).isPresent()
        && !server.await(server.truncate(last.getIndex()))) {
      return Optional.of("this member is stopping");
    }
    return Optional.empty();
  }

  private boolean hasUncommitted(TermIndex entry) {
    return server.uncommittedEntry(entry.getIndex()).equals(Optional.of(entry));
  }

  /** Makes the member a follower, and commits the snapshot's last entry if the log has it. */
  private static AppendEntriesRequestProto heartbeat(InstallSnapshotRequestProto request) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(request.getServerRequest())
        .setLeaderTerm(request.getLeaderTerm())
        .setInitializing(true) // A joining peer must not start to campaign.
        .setPreviousLog(request.getSnapshotChunk().getTermIndex())
        .setLeaderCommit(request.getSnapshotChunk().getTermIndex().getIndex())
        .build();
  }
}
