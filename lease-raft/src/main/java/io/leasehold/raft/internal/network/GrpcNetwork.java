package io.leasehold.raft.internal.network;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.logging.GrpcLogging;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.codec.UnsafeAccess;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.tls.ClientTls;
import io.leasehold.store.tls.HandshakeThreads;
import io.leasehold.store.tls.PreparedHandshake;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.util.NetUtil;

/**
 * Connects with gRPC, on the event loops that all its channels in a class loader share. Name
 * lookups and reads of TLS files run on short-lived shared threads, as do TLS handshakes.
 * Thread-safe.
 */
public final class GrpcNetwork implements Network {

  /** Shared like the event loops, so that many clients in one JVM cannot take all its CPU. */
  private static final HandshakeThreads HANDSHAKES = HandshakeThreads.named("lease-handshakes");

  /**
   * Shared, so that threads are reused: starting one for each task would hold up the timer that
   * renews all clients' leases. Each client's search limits the tasks to one per name and a few
   * dozen connection attempts.
   */
  private static final Executor BLOCKING =
      Pools.cached(Duration.ofSeconds(1), Threads.daemons("lease-connect"));

  /** Times connection attempts against Netty's timeouts, which run on real time. */
  final Ticker ticker = System::nanoTime;

  private final Optional<ClientTls> tls;
  private final boolean insecureNetwork;
  private volatile Optional<EventLoopGroup> loop = Optional.empty();

  /**
   * @throws IllegalArgumentException if the TLS files cannot be used
   * @throws IllegalStateException if the JVM denies the use of {@code sun.misc.Unsafe}
   */
  public GrpcNetwork(String name, String cluster, Optional<TlsFiles> tls, boolean insecureNetwork) {
    UnsafeAccess.require(IllegalStateException::new);
    this.insecureNetwork = insecureNetwork;
    GrpcLogging.hideStartupMessage();
    try {
      this.tls =
          tls.isEmpty()
              ? Optional.empty()
              : Optional.of(new ClientTls(name, cluster, tls.get(), Instant::now));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "The client's TLS files cannot be used: " + e.getMessage(), e);
    }
  }

  /** Moves later streams to a client's event loop, until the result is closed. */
  public Subscription useLoopOf(ClientLoops loops) {
    ClientLoops.Share share = loops.open();
    loop = share.group();
    return share::close;
  }

  @Override
  public CompletionStage<List<Address>> resolve(Address address) {
    // Unlike supplyAsync, thenApplyAsync fails the stage if no thread can be started.
    return NetUtil.isValidIpV4Address(address.host())
        ? CompletableFuture.completedFuture(List.of(address))
        : CompletableFuture.completedFuture(address).thenApplyAsync(GrpcNetwork::lookUp, BLOCKING);
  }

  static List<Address> lookUp(Address address) {
    try {
      return Stream.of(InetAddress.getAllByName(address.host()))
          .map(ip -> new Address(ip.getHostAddress(), address.port()))
          .distinct()
          .toList();
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Connection open(Address address, List<Request> first, Listener listener) {
    GrpcConnection connection = new GrpcConnection(listener, tls, ticker);
    Runnable start = () -> connection.attempt(() -> connect(address, first, connection));
    if (tls.isEmpty() && NetUtil.isValidIpV4Address(address.host())) {
      // This does not block, but would take the CPU time of the caller, which renews leases.
      connection.cancelOnClose(HANDSHAKES.begin(start));
    } else {
      startOnBlockingThread(start, listener);
    }
    return connection;
  }

  private static void startOnBlockingThread(Runnable start, Listener listener) {
    try {
      BLOCKING.execute(start);
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      // The caller is the strand, where an error would stop the client permanently.
      listener.onClosed(
          StreamFailure.other(
              "this client cannot start a thread to connect; check its process' thread limit, such as a container's pids.max"));
    }
  }

  private void connect(Address address, List<Request> first, GrpcConnection connection)
      throws IOException {
    NettyChannelBuilder builder = builder(address);
    loop.ifPresent(own -> builder.eventLoopGroup(own).channelType(NioSocketChannel.class));
    if (tls.isEmpty()) {
      connection.start(builder.usePlaintext().build(), first);
      return;
    }
    // This reads files, so do it here instead of blocking a shared handshake thread.
    SslContext context = tls.get().context();
    Executor steps = step -> HANDSHAKES.proceed(() -> connection.attempt(step::run));
    GrpcConnection.Step start =
        () -> {
          var handshake = new PreparedHandshake(context, address.host(), address.port());
          connection.start(handshake.applyTo(builder, steps).build(), first);
        };
    connection.cancelOnClose(HANDSHAKES.begin(() -> connection.attempt(start)));
  }

  /** Returns the client's TLS state; empty for plaintext. */
  public Optional<ClientTls> tls() {
    return tls;
  }

  /** Checks the TLS files for renewal and expiry until the result is closed. */
  public Subscription watchTls(Timer timer) {
    if (tls.isEmpty()) {
      return () -> {};
    }
    TlsRefresh refresh = new TlsRefresh(tls.get(), timer, BLOCKING);
    refresh.start();
    return refresh::close;
  }

  /** Returns a channel that connects on first use. May block. */
  ManagedChannel channel(Address address) throws IOException {
    NettyChannelBuilder builder = builder(address);
    return (tls.isEmpty() ? builder.usePlaintext() : builder.sslContext(tls.get().context()))
        .build();
  }

  private NettyChannelBuilder builder(Address address) throws IOException {
    InetAddress ip = InetAddress.getByName(address.host());
    if (tls.isEmpty() && !insecureNetwork && !ip.isLoopbackAddress()) {
      throw new IOException(
          "plaintext is allowed only on loopback; give the client TLS files (leasehold.tls.key, --tls-key), or allow plaintext on a trusted network (leasehold.insecure-network, --insecure)");
    }
    return NettyChannelBuilder.forAddress(new InetSocketAddress(ip, address.port()))
        .proxyDetector(_ -> null)
        .disableRetry()
        // Disables gRPC's idle timer. Timers and connections take the event loops in turn, so with
        // the timer, connections would use only every second loop.
        .idleTimeout(31, TimeUnit.DAYS)
        // A fixed window disables the pings with which gRPC would tune it.
        .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
        .directExecutor()
        .offloadExecutor(HANDSHAKES::proceed)
        .maxInboundMessageSize(ClientProtocol.RESPONSE_BYTES_MAX);
  }
}
