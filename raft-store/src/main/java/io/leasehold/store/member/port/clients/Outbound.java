package io.leasehold.store.member.port.clients;

import io.leasehold.store.member.connections.Caller;
import io.leasehold.store.member.port.admission.PermittedNames;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The responses that one client has not read yet. gRPC would buffer them without limit. Confined to
 * the port's thread.
 */
final class Outbound {

  static final long CLIENT_BYTES_MAX = 4 << 20;
  static final long TOTAL_BYTES_MAX = 32 << 20;

  /** How long a client may take to read the final status before its connection is closed. */
  static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private static final int MESSAGE_OVERHEAD_BYTES = 256;

  /** The names whose events the client's watches may select. */
  final PermittedNames names;

  private final ServerCall<Request, Response> call;
  private final Caller caller;
  private final Timer timer;
  private final Backlog backlog;
  private final Queue<Response> queue = new ArrayDeque<>();
  private long queuedBytes;

  /** The size of the message that filled gRPC's buffer. */
  private long bufferedBytes;

  /** The version of the last topology sent to the client. */
  long topologyVersion;

  /** Whether the last topology sent to the client said that this member cannot commit batches. */
  boolean awaitsLeader;

  /** Whether the client has been asked to move. */
  boolean draining;

  private boolean closed;
  private Timer.Cancellable disconnect = () -> {};

  /** The unread responses of all clients. */
  static final class Backlog {
    private final Set<Outbound> streams = new HashSet<>();
    private long bytes;

    private void evictLargest() {
      while (bytes > TOTAL_BYTES_MAX) {
        Outbound largest =
            Collections.max(
                streams, Comparator.comparingLong(out -> out.queuedBytes + out.bufferedBytes));
        largest.overflow();
        largest.caller.disconnect();
        largest.ended();
      }
    }
  }

  Outbound(
      ServerCall<Request, Response> call,
      Caller caller,
      PermittedNames names,
      Timer timer,
      Backlog backlog) {
    this.call = call;
    this.caller = caller;
    this.names = names;
    this.timer = timer;
    this.backlog = backlog;
    backlog.streams.add(this);
  }

  boolean isClosed() {
    return closed;
  }

  boolean isDrained() {
    return queue.isEmpty() && call.isReady();
  }

  void send(Response response) {
    if (closed) {
      return;
    }
    if (queuedBytes > CLIENT_BYTES_MAX) {
      overflow();
      return;
    }
    queue.add(response);
    account(queuedBytes + cost(response), bufferedBytes);
    flush();
    backlog.evictLargest();
  }

  /** Writes as much as flow control allows. */
  void flush() {
    while (!closed && call.isReady()) {
      Response next = queue.poll();
      if (next == null) {
        account(0, 0);
        return;
      }
      account(queuedBytes - cost(next), cost(next));
      call.sendMessage(next);
    }
  }

  private void overflow() {
    reject(
        Status.RESOURCE_EXHAUSTED,
        "the client reads too slowly: the backlog exceeds %s MiB for it or %s MiB for all clients; reconnect, and watch fewer leases"
            .formatted(CLIENT_BYTES_MAX >> 20, TOTAL_BYTES_MAX >> 20));
  }

  /** Ends the stream and records a rejection. */
  void reject(Status status, String why) {
    if (!closed) {
      caller.rejected(why);
      close(status.withDescription(why));
    }
  }

  /** Ends the stream because the member has no room for this client. */
  void rejectAsFull(String member, String why) {
    if (!closed) {
      caller.rejected(why);
      closeAsFull(member, why);
    }
  }

  void closeAsFull(String member, String why) {
    Metadata trailers = new Metadata();
    trailers.put(ClientProtocol.FULL_MEMBER, member);
    close(Status.RESOURCE_EXHAUSTED.withDescription(why), trailers);
  }

  /** Discards the unsent responses and ends the stream. */
  void close(Status status) {
    close(status, new Metadata());
  }

  private void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      queue.clear();
      account(0, bufferedBytes);
      disconnect = timer.schedule(CLOSE_TIMEOUT, caller::disconnect);
      call.close(status, trailers);
    }
  }

  /** Notes that gRPC has released the stream. */
  void ended() {
    closed = true;
    disconnect.cancel();
    queue.clear();
    account(0, 0);
    backlog.streams.remove(this);
  }

  private void account(long queued, long buffered) {
    backlog.bytes += queued + buffered - queuedBytes - bufferedBytes;
    queuedBytes = queued;
    bufferedBytes = buffered;
  }

  private static long cost(Response response) {
    return (long) response.getSerializedSize() + MESSAGE_OVERHEAD_BYTES;
  }
}
