package io.leasehold.store.member.port.clients;

import io.leasehold.Subscription;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.connections.Caller;
import io.leasehold.store.member.connections.ConnectionFilter;
import io.leasehold.store.member.connections.RefusalLog;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Capacity;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.tls.MemberTls;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannelRecvByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;

/** The gRPC server for remote clients. Thread-safe. */
public final class ClientPort implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(ClientPort.class);

  /** Bounds the received data that a stream has not processed yet. */
  private static final int WINDOW_BYTES = 64 << 10;

  /** The idle timeout of connections without a stream; also the keepalive interval and timeout. */
  private static final long IDLE_SECONDS = 20;

  private static final long SHUTDOWN_MILLIS = 200;

  private static final String CLOSING = "it is shutting down";

  private final RefusalLog refusals;
  private final PortThreads threads;
  private final ClientHub hub;
  private final Server server;
  private final Subscription events;
  private volatile boolean closed;

  private ClientPort(
      StoreConfig store,
      InetSocketAddress address,
      Backend backend,
      Accounts accounts,
      ServerServiceDefinition admin,
      Optional<MemberTls> tls,
      Ticker ticker) {
    ClientPortConfig config = store.clientPort().orElseThrow();
    this.refusals = RefusalLog.forClients(store.nodeId(), ticker);
    this.threads = new PortThreads(store.nodeId(), tls.isPresent());
    PortContext port =
        new PortContext(
            store,
            backend,
            accounts,
            threads,
            threads,
            threads.reader,
            threads.counter,
            new AtomicLong());
    this.hub = new ClientHub(port, ticker);
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(ClientProtocol.SERVICE)
            .addMethod(
                ClientProtocol.CONNECT.toBuilder()
                    .setRequestMarshaller(new RequestParser())
                    .build(),
                (call, _) -> new ClientStream(port, hub, call, Caller.of(call, store)))
            .build();
    int clientsMax = new Capacity(config.maxConnections(), 0).ceiling();
    this.server =
        ConnectionFilter.forClients(store.nodeId(), tls, clientsMax, refusals, ticker)
            .applyTo(NettyServerBuilder.forAddress(address))
            .channelType(NioServerSocketChannel.class)
            .bossEventLoopGroup(threads.loop)
            .workerEventLoopGroup(threads.io)
            .executor(threads)
            .withOption(ChannelOption.SO_REUSEADDR, true)
            // The thread also serves renewals, so it accepts one connection between two rounds of
            // reading, and not sixteen.
            .withOption(
                ChannelOption.RCVBUF_ALLOCATOR,
                new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
            .maxConcurrentCallsPerConnection(1)
            // Higher than the protocol's request limit, so that an oversized request gets an error
            // message. At this limit, gRPC resets the stream without giving a reason.
            .maxInboundMessageSize(ConnectionFilter.REQUEST_BYTES_MAX)
            .flowControlWindow(WINDOW_BYTES)
            .maxConnectionIdle(IDLE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(IDLE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .addService(service)
            .addService(admin)
            .build();
    this.events = backend.watch(hub);
  }

  /**
   * Opens the configured client port.
   *
   * @throws StoreStartException if the address cannot be bound
   */
  public static ClientPort start(
      StoreConfig store,
      Backend backend,
      Accounts accounts,
      ServerServiceDefinition admin,
      Optional<MemberTls> tls,
      Ticker ticker) {
    ClientPortConfig config = store.clientPort().orElseThrow();
    String host = config.bindHost().orElse(store.bindHost());
    ClientPort port =
        new ClientPort(
            store,
            new InetSocketAddress(host, config.port()),
            backend,
            accounts,
            admin,
            tls,
            ticker);
    try {
      port.server.start();
    } catch (IOException e) {
      port.close();
      throw new StoreStartException(
          "node %s cannot open its client port %s on %s (%s): stop the process using the port, or configure another address"
              .formatted(
                  store.nodeId(), config.port(), Quoted.line(host), Throwables.getRootCause(e)),
          e);
    }
    LOG.info("node {} serves clients on {}, port {}", store.nodeId(), host, config.port());
    if (!config.prefixes().isEmpty()) {
      LOG.info("node {} limits clients to the prefixes {}", store.nodeId(), config.prefixes());
    }
    return port;
  }

  public int connected() {
    return hub.size();
  }

  /** Returns the number of rejected connections, requests and commands. */
  public long rejections() {
    return Stream.of(PeerRefusal.values()).mapToLong(refusals::count).sum();
  }

  /** Throws {@link IllegalStateException} if a thread of the open port has ended. */
  public void checkThreads() {
    if (threads.hasEnded() && !closed) {
      throw new IllegalStateException("an event loop of the client port has ended");
    }
  }

  private void drain() {
    if (hub.size() == 0 || threads.hasEnded()) {
      return;
    }
    // Stop listening, so that load balancers skip this member. Existing streams stay open.
    server.shutdown();
    try {
      hub.drain(CLOSING).get(Drain.DURATION_MAX.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("Disconnecting the remaining clients at once", e);
    }
  }

  /** Waits for the clients to move to other members, and disconnects the rest. */
  @Override
  public void close() {
    closed = true;
    drain();
    events.close();
    hub.stopped(CLOSING);
    try {
      // gRPC's shutdown would wait forever for an event loop that has ended.
      if (!threads.hasEnded()) {
        server.shutdown().awaitTermination(SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
        server.shutdownNow().awaitTermination(SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      threads.close();
    }
  }
}
