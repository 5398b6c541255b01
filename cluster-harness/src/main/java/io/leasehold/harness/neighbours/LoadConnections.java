package io.leasehold.harness.neighbours;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.server.HostPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** The connections of one load. Confined to the event loop. */
final class LoadConnections {

  static final int RETRY_MILLIS = 1_000;

  /** These connect before all others, so that no load is starved by the round's handshakes. */
  private static final int FIRST_CALLERS = 4;

  private static final int HEAD_START_MILLIS = 100;
  private static final int TLS_HEAD_START_MILLIS = 1_500;
  private static final int LEAK_INTERVAL_MILLIS = 200;

  /** More than either port accepts. */
  private static final int LEAKED_MAX = 2_500;

  private static final int UNREAD_BUFFER_BYTES = 4_096;

  /** The resources that all loads of the process share. */
  record Shared(EventLoop loop, Bootstrap sockets, Random random, AtomicLong serials) {}

  /**
   * A load's connection, request and response counts.
   *
   * @param rejected the responses that report a limit or an unavailable member
   * @param invalid the responses that report an invalid request or a missing permission
   */
  record Counts(long connections, long sent, long served, long rejected, long invalid) {}

  enum Outcome {
    SERVED,
    REJECTED,
    INVALID
  }

  final Shared shared;
  final NeighbourMain.Order order;
  final Round.Load load;
  final Secrets.Identity identity;

  private final Set<Channel> open = new HashSet<>();
  private final ExecutorService handshakes =
      Executors.newSingleThreadExecutor(Threads.daemons("handshakes"));
  private long connections;
  private long sent;
  private long served;
  private long rejected;
  private long invalid;
  private boolean stopped;

  LoadConnections(
      Shared shared, NeighbourMain.Order order, Round.Load load, Secrets.Identity identity) {
    this.shared = shared;
    this.order = order;
    this.load = load;
    this.identity = identity;
  }

  void start() {
    long headStart = identity.tls().isPresent() ? TLS_HEAD_START_MILLIS : HEAD_START_MILLIS;
    for (int i = 0; i < load.pattern().callers; i++) {
      int caller = i;
      later(caller < FIRST_CALLERS ? 0 : headStart, () -> connect(caller));
    }
  }

  Counts stop() {
    stopped = true;
    for (Channel channel : List.copyOf(open)) {
      abort(channel);
    }
    handshakes.shutdown();
    return new Counts(connections, sent, served, rejected, invalid);
  }

  /** Closes without the goodbyes of TLS and HTTP/2, which wait for the peer. */
  static void abort(Channel channel) {
    var first = channel.pipeline().firstContext();
    var _ = first == null ? channel.close() : first.close();
  }

  /** Runs a task after a delay, unless the round has ended by then. */
  void later(long millis, Runnable task) {
    Runnable unlessStopped =
        () -> {
          if (!stopped) {
            task.run();
          }
        };
    var _ = shared.loop().schedule(unlessStopped, millis, TimeUnit.MILLISECONDS);
  }

  void countConnection() {
    connections++;
  }

  void countRequest() {
    sent++;
  }

  void count(Outcome outcome) {
    switch (outcome) {
      case SERVED -> served++;
      case REJECTED -> rejected++;
      case INVALID -> invalid++;
    }
  }

  private void connect(int caller) {
    boolean isHttp = load.call() instanceof Call.Http;
    CompletableFuture<Void> used = new CompletableFuture<>();
    Bootstrap socket =
        shared
            .sockets()
            .clone()
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    identity.tls().ifPresent(tls -> secure(channel, tls, isHttp));
                    channel.pipeline().addLast(connection(channel, caller, used));
                  }
                });
    if (load.pattern() == LoadPattern.UNREAD) {
      socket.option(ChannelOption.SO_RCVBUF, UNREAD_BUFFER_BYTES);
    }
    int port = isHttp ? order.httpPort() : order.clientPort();
    ChannelFuture connecting = socket.connect(new InetSocketAddress(HostPort.LOOPBACK, port));
    Channel channel = connecting.channel();
    open.add(channel);
    if (load.pattern() == LoadPattern.LEAK) {
      leakAfter(used, caller);
    }
    channel
        .closeFuture()
        .addListener(_ -> {
          open.remove(channel);
          if (load.pattern() != LoadPattern.LEAK) {
            later(load.pattern() == LoadPattern.LOOP ? 1 : RETRY_MILLIS, () -> connect(caller));
          }
        });
  }

  /** Opens a caller's next connection once the last has had a response, or a second for it. */
  private void leakAfter(CompletableFuture<Void> used, int caller) {
    Runnable next =
        () -> {
          if (open.size() < LEAKED_MAX) {
            connect(caller);
          }
        };
    later(RETRY_MILLIS, () -> used.complete(null));
    later(
        LEAK_INTERVAL_MILLIS,
        () -> {
          var _ = used.thenRun(() -> later(0, next));
        });
  }

  private Connection connection(Channel channel, int caller, CompletableFuture<Void> used) {
    Connection connection =
        load.call() instanceof Call.Http http
            ? new HttpConnection(this, channel, caller, http)
            : new GrpcConnection(this, channel, caller);
    connection.onResponse = () -> used.complete(null);
    return connection;
  }

  /** The engine knows no host, and so resumes no session. */
  private void secure(Channel channel, SSLContext tls, boolean isHttp) {
    SSLEngine engine = tls.createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {isHttp ? "http/1.1" : "h2"});
    engine.setSSLParameters(parameters);
    Executor whileOpen =
        step ->
            handshakes.execute(() -> {
              if (channel.isOpen()) {
                step.run();
              }
            });
    channel.pipeline().addLast(new SslHandler(engine, whileOpen));
  }
}
