package io.leasehold.store.member.patches.replication;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.Quoted;
import java.util.Iterator;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send a snapshot to a follower, with Ratis' messages. Confined to the appender's
 * thread, which it never blocks on the network.
 *
 * <p>It has no timeout, so that a slow transfer is never restarted. It fails with its connection,
 * which {@code members.Reconnector} drops if it is dead.
 */
final class SnapshotTransfer {

  /** The limit on unacknowledged chunks. They fill the connection's flow control window. */
  private static final int WINDOW = 8;

  private final LogAppender appender;
  private final OutgoingRequests outgoing;
  private final long index;
  private final Iterator<InstallSnapshotRequestProto> chunks;
  private final ClientCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> call;
  private final AtomicInteger accepted = new AtomicInteger();
  private int sent;
  private boolean sentLast;
  private volatile @Nullable String failure;

  /**
   * Opens the stream.
   *
   * @throws IllegalStateException if the snapshot's files have not been verified
   */
  SnapshotTransfer(
      LogAppender appender, SnapshotInfo snapshot, OutgoingRequests outgoing, Channel channel) {
    this.appender = appender;
    this.outgoing = outgoing;
    this.index = snapshot.getIndex();
    // Fix the file list, which Ratis would request, and so verify, again between slow chunks.
    var verified = new FileListSnapshotInfo(snapshot.getFiles(), snapshot.getTerm(), index);
    this.chunks =
        appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), verified).iterator();
    this.call =
        channel.newCall(
            RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT);
    call.start(new Replies(), new Metadata());
    call.request(Integer.MAX_VALUE);
  }

  /** The last log entry that the snapshot includes. */
  long index() {
    return index;
  }

  /** Sends the chunks that fit into the window. */
  void advance() {
    try {
      while (failure == null && chunks.hasNext() && sent - accepted.get() < WINDOW) {
        InstallSnapshotRequestProto chunk = chunks.next();
        // A chunk carries the server's current term, in which it may no longer be the leader.
        if (!appender.isRunning()) {
          failure = "replication has stopped";
          return;
        }
        sent++;
        call.sendMessage(outgoing.prepare(withSlashes(chunk)));
        if (!chunks.hasNext()) {
          sentLast = true;
          call.halfClose();
        }
      }
    } catch (RuntimeException e) {
      failure = e.getCause() == null ? e.toString() : e.getCause().toString();
    }
  }

  /** Ratis sends file names with this system's separator, but only a slash works on all. */
  private static InstallSnapshotRequestProto withSlashes(InstallSnapshotRequestProto chunk) {
    InstallSnapshotRequestProto.Builder request = chunk.toBuilder();
    for (var file : request.getSnapshotChunkBuilder().getFileChunksBuilderList()) {
      file.setFilename(PlatformFiles.CURRENT.withSlashes(file.getFilename()));
    }
    return request.build();
  }

  /** Whether the follower has accepted every chunk. */
  boolean isComplete() {
    return sentLast && accepted.get() == sent;
  }

  /** Returns why the transfer cannot continue. Meaningless once it {@link #isComplete}. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  void cancel() {
    call.cancel("the snapshot transfer was abandoned", null);
  }

  private final class Replies extends ClientCall.Listener<InstallSnapshotReplyProto> {

    @Override
    public void onMessage(InstallSnapshotReplyProto reply) {
      appender.getFollower().updateLastRpcResponseTime();
      InstallSnapshotResult result = reply.getResult();
      if (result == InstallSnapshotResult.SUCCESS
          || result == InstallSnapshotResult.ALREADY_INSTALLED) {
        accepted.incrementAndGet();
      } else {
        failure = "the member responded with " + result;
        if (result == InstallSnapshotResult.NOT_LEADER) {
          var _ = appender.onFollowerTerm(reply.getTerm());
        }
      }
      appender.getEventAwaitForSignal().signal();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (failure == null) {
        failure = Quoted.line(status.getCode() + ": " + status.getDescription());
      }
      appender.getEventAwaitForSignal().signal();
    }
  }
}
