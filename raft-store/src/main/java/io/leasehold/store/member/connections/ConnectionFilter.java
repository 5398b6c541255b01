package io.leasehold.store.member.connections;

import io.leasehold.Subscription;
import io.leasehold.store.protocol.ConnectCause;
import io.leasehold.store.tls.MemberTls;
import io.leasehold.store.tls.WrappedNegotiator;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.AdaptiveRecvByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Rejects and logs invalid connections to a member's port before any request is read. gRPC alone
 * has no connection limit, and closes bad connections either silently or with a stack trace.
 * Thread-safe.
 */
public final class ConnectionFilter {

  /**
   * The Raft port's connection limits: far above the needs of members and far below the file
   * descriptor limit. The grace period for a connection's first bytes allows for a busy machine.
   */
  private static final ConnectionLimits.Bounds CONNECTIONS =
      new ConnectionLimits.Bounds(64, Duration.ofMillis(500), 500, 1_000);

  /**
   * The limit on concurrent calls per connection. Members use one long-lived call per connection,
   * plus votes, snapshots and queries that last seconds. Excess calls wait.
   */
  private static final int CALLS_MAX = 64;

  /** The largest append is 3 MB, and Ratis requires 1 MB more for overhead. */
  public static final int REQUEST_BYTES_MAX = 4 << 20;

  /**
   * The memory limit for partially received messages. It fits the largest messages of many members
   * at once, and is well below any usable heap size.
   */
  private static final long UNFINISHED_BYTES_MAX = 32 << 20;

  /** Extra connections beyond the client limit, so that excess clients can receive a rejection. */
  private static final int SPARE_CLIENT_CONNECTIONS = 200;

  private final Optional<SslContext> tls;
  private final Function<SSLSession, Subscription> onSession;

  /** Empty on the Raft port, whose few handshakes run on the event loops. */
  private final Optional<HandshakeAdmission> admission;

  private final Runnable onConnection;
  private final RefusalLog refusals;
  private final ConnectionLimits<Connection> limits;
  private final UnfinishedMessages<CallWatch> unfinished =
      new UnfinishedMessages<>(UNFINISHED_BYTES_MAX);
  private final OutOfMemoryLog memory;

  /**
   * @param tls empty for plaintext
   * @param onConnection runs for each connection, before its handshake
   */
  public ConnectionFilter(
      String node,
      Optional<MemberTls> tls,
      Runnable onConnection,
      RefusalLog refusals,
      Ticker ticker) {
    this(
        node,
        tls.map(MemberTls::forBeingCalled),
        _ -> () -> {},
        Optional.empty(),
        onConnection,
        CONNECTIONS,
        refusals,
        ticker);
  }

  /**
   * Returns a filter for the client port, on which all clients may reconnect at once from one host.
   */
  public static ConnectionFilter forClients(
      String node, Optional<MemberTls> tls, int clientsMax, RefusalLog refusals, Ticker ticker) {

    return forClients(
        node,
        tls,
        clientsMax,
        HandshakeAdmission.onThreads("leasehold-" + node + "-clients-handshakes", ticker),
        refusals,
        ticker);
  }

  static ConnectionFilter forClients(
      String node,
      Optional<MemberTls> tls,
      int clientsMax,
      HandshakeAdmission admission,
      RefusalLog refusals,
      Ticker ticker) {
    int all = clientsMax + SPARE_CLIENT_CONNECTIONS;
    var bounds = new ConnectionLimits.Bounds(Integer.MAX_VALUE, CONNECTIONS.moment(), all, all);
    return new ConnectionFilter(
        node,
        tls.map(MemberTls::forClients),
        session -> tls.orElseThrow().clientConnected(session),
        tls.map(_ -> admission),
        () -> {},
        bounds,
        refusals,
        ticker);
  }

  private ConnectionFilter(
      String node,
      Optional<SslContext> tls,
      Function<SSLSession, Subscription> onSession,
      Optional<HandshakeAdmission> admission,
      Runnable onConnection,
      ConnectionLimits.Bounds bounds,
      RefusalLog refusals,
      Ticker ticker) {
    this.tls = tls;
    this.admission = admission;
    this.onSession = onSession;
    this.onConnection = onConnection;
    this.refusals = refusals;
    this.limits = new ConnectionLimits<>(bounds, ticker);
    this.memory = new OutOfMemoryLog(node, ticker);
  }

  public NettyServerBuilder applyTo(NettyServerBuilder builder) {
    InternalProtocolNegotiator.ProtocolNegotiator negotiator =
        tls.map(context -> negotiator(InternalProtocolNegotiators.serverTls(context), true))
            .orElseGet(() -> negotiator(InternalProtocolNegotiators.serverPlaintext(), false));
    // Netty's TLS timeout must fire first, because gRPC's handshake timeout closes the connection
    // without reporting a cause.
    Duration timeout = ConnectCause.HANDSHAKE_TIME_MAX.plusSeconds(tls.isPresent() ? 1 : 0);
    return builder
        .protocolNegotiator(negotiator)
        .fallbackHandlerRegistry(new UnknownMethods())
        .handshakeTimeout(timeout.toSeconds(), TimeUnit.SECONDS)
        .maxConcurrentCallsPerConnection(CALLS_MAX)
        .withChildOption(
            ChannelOption.RCVBUF_ALLOCATOR,
            new AdaptiveRecvByteBufAllocator(64, 2_048, CallWatch.PIECE_BYTES))
        .addStreamTracerFactory(
            new ServerStreamTracer.Factory() {
              @Override
              public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallWatch(method, refusals, unfinished);
              }
            });
  }

  private InternalProtocolNegotiator.ProtocolNegotiator negotiator(
      InternalProtocolNegotiator.ProtocolNegotiator ofGrpc, boolean isTls) {
    return new WrappedNegotiator(
        ofGrpc,
        grpc ->
            new PipelineInitializer(
                connection ->
                    admission.isPresent()
                        ? queuedHandshake(grpc, connection)
                        : ofGrpc.newHandler(grpc),
                isTls));
  }

  private ChannelHandler queuedHandshake(GrpcHttp2ConnectionHandler grpc, Connection connection) {
    ChannelHandler next = InternalProtocolNegotiators.grpcNegotiationHandler(grpc);
    return InternalProtocolNegotiators.waitUntilActiveHandler(
        new QueuedHandshake(tls.orElseThrow(), admission.orElseThrow(), connection, next),
        grpc.getNegotiationLogger());
  }

  /** Replaces itself with the negotiation handler and adds the checks around it. */
  private final class PipelineInitializer extends ChannelInboundHandlerAdapter {

    private final Function<Connection, ChannelHandler> negotiation;
    private final boolean isTls;

    PipelineInitializer(Function<Connection, ChannelHandler> negotiation, boolean isTls) {
      this.negotiation = negotiation;
      this.isTls = isTls;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      onConnection.run();
      Connection connection = new Connection(context.channel(), limits, refusals);
      if (!connection.opened()) {
        return;
      }
      context.pipeline().addFirst(new ConnectionTagger(connection, memory));
      if (isTls) {
        context
            .pipeline()
            .addBefore(context.name(), null, new HandshakeWatch.Beginning(connection, onSession))
            .addAfter(context.name(), null, new HandshakeWatch(connection)); // sees TLS failures
      } else {
        context.pipeline().addBefore(context.name(), null, new PrefaceCheck(connection));
      }
      context.pipeline().replace(context.name(), null, negotiation.apply(connection));
    }
  }
}
