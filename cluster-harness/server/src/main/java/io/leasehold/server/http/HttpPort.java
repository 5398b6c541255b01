package io.leasehold.server.http;

import io.leasehold.server.HostPort;
import io.leasehold.server.wire.ErrorView;
import io.leasehold.server.wire.Wire;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.util.AttributeKey;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * An HTTP server with a single event loop. Reads each request completely before dispatching it,
 * rejects malformed ones, and limits the number of connections. Thread-safe.
 */
public final class HttpPort implements Executor, AutoCloseable {

  static final int BODY_BYTES_MAX = 16 * 1024;

  private static final QueuedLogger LOG = QueuedLogger.of(HttpPort.class);

  /** Fits the longest name and reason, which take 10,536 bytes when percent-encoded. */
  private static final int REQUEST_LINE_BYTES_MAX = 16 * 1024;

  private static final int HEADER_BYTES_MAX = 8 * 1024;
  private static final long DISCARDED_BYTES_MAX = 16L * 1024 * 1024;
  private static final int CLOSE_TIMEOUT_SECONDS = 3;

  /** Limits the pipelined requests that one connection has parsed before the next gets its turn. */
  private static final int READ_BYTES_MAX = 4 * 1024;

  private static final AttributeKey<RequestScheduler.Demand> DEMAND =
      AttributeKey.valueOf(HttpPort.class, "demand");

  private static final VertxOptions ONE_LOOP =
      new VertxOptions()
          .setEventLoopPoolSize(1)
          .setWorkerPoolSize(1)
          .setInternalBlockingPoolSize(1)
          .setFileSystemOptions(
              new FileSystemOptions()
                  .setFileCachingEnabled(false)
                  .setClassPathResolvingEnabled(false));

  private static final HttpServerOptions OPTIONS =
      new HttpServerOptions()
          .setHttp2ClearTextEnabled(false)
          // The port has no WebSockets, but Vert.x would give each connection a handler for these.
          .setPerFrameWebSocketCompressionSupported(false)
          .setPerMessageWebSocketCompressionSupported(false)
          .setHandle100ContinueAutomatically(true)
          .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
          .setMaxHeaderSize(HEADER_BYTES_MAX)
          .setTcpNoDelay(true)
          .setReuseAddress(true);

  private final Vertx vertx =
      Vertx.builder().with(ONE_LOOP).withTransport(new OneLoopTransport(this::opened)).build();
  private final Context context = vertx.getOrCreateContext();
  private final HttpServer server = vertx.createHttpServer(OPTIONS);
  private final Connections<Channel> connections = new Connections<>(this::later, HttpPort::abort);
  private final CountedWarning malformed =
      new CountedWarning(this::later, "malformed HTTP request from {}; check that client");
  private final CountedWarning rejected =
      new CountedWarning(this::later, "rejected an HTTP request from {}");
  private final UnsentResponses<Channel> unsent = new UnsentResponses<>(this::abortUnread);
  private final RequestScheduler scheduler =
      new RequestScheduler(this::afterNextRead, System::nanoTime);
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile Optional<TlsLayer> tls = Optional.empty();
  private final long createdNanos = System.nanoTime();
  private long lastArrival;

  /** Handles requests on the event loop. A thrown {@link Refusal} becomes the response. */
  public interface Service {

    /** Checks access when the request arrives, before the path, query and body are parsed. */
    void admit(HttpServerRequest request);

    /** Responds now or later. */
    void serve(Exchange exchange);

    /** Returns the group in which a request waits while the event loop is busy. */
    default String groupOf(HttpServerRequest request) {
      return "";
    }

    /**
     * Returns a key if the request must be served after the earlier ones with an equal key. Called
     * only after {@link #admit} has passed, so that nobody can delay others by using their keys.
     * May throw a {@link Refusal} for a request that {@link #serve} will reject.
     */
    default Optional<?> orderingKeyOf(HttpServerRequest request, Supplier<byte[]> body) {
      return Optional.empty();
    }
  }

  /**
   * Serves HTTPS instead of HTTP. Call it before {@link #listen}.
   *
   * @param late whether renewals are late
   */
  void useTls(Supplier<SSLContext> contexts, BooleanSupplier late) {
    tls =
        Optional.of(
            new TlsLayer(contexts, malformed, rejected, this::afterNextRead, this::later, late));
  }

  /** Returns the time since this port was created. */
  long nanos() {
    return System.nanoTime() - createdNanos;
  }

  /**
   * Starts listening.
   *
   * @param at the address; port 0 picks a free port
   * @throws HttpStartException if the address cannot be bound; this object is then closed
   */
  public void listen(HostPort at, Service service) {
    CompletableFuture<HttpServer> listening = new CompletableFuture<>();
    try {
      SocketAddress address =
          SocketAddress.inetSocketAddress(at.port(), address(at).getHostAddress());
      execute(() -> {
        server.requestHandler(request -> receive(request, service));
        server.invalidRequestHandler(request -> {
          malformed.record(String.valueOf(request.remoteAddress()));
          rejectMalformed(request);
        });
        var _ =
            server
                .listen(address)
                .onSuccess(listening::complete)
                .onFailure(listening::completeExceptionally);
      });
      listening.join();
    } catch (CompletionException e) {
      close();
      throw cannotListen(at, e.getCause() == null ? e : e.getCause());
    } catch (HttpStartException e) {
      close();
      throw e;
    }
  }

  /**
   * Checks that an address can be bound, so that a node can fail before it opens its store.
   *
   * @throws HttpStartException if the address cannot be bound
   */
  public static void requireFree(HostPort at) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address(at), at.port()));
    } catch (IOException e) {
      throw cannotListen(at, e);
    }
  }

  private static InetAddress address(HostPort at) {
    try {
      return InetAddress.getByName(at.host());
    } catch (UnknownHostException e) {
      throw new HttpStartException(
          "cannot resolve the HTTP host " + at.host() + "; check --http", e);
    }
  }

  private static HttpStartException cannotListen(HostPort at, Throwable cause) {
    String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    return new HttpStartException(
        "cannot listen for HTTP on %s: %s; choose another address with --http"
            .formatted(at, reason),
        cause);
  }

  /** Returns the bound port. */
  public int port() {
    return server.actualPort();
  }

  CountedWarning malformed() {
    return malformed;
  }

  CountedWarning rejected() {
    return rejected;
  }

  Connections<Channel> connections() {
    return connections;
  }

  UnsentResponses<Channel> unsent() {
    return unsent;
  }

  private void abortUnread(Channel connection) {
    rejected.record(
        "%s: unread responses exceed %s MiB, and this caller's is the oldest; read each response"
            .formatted(connection.remoteAddress(), UnsentResponses.BYTES_MAX >> 20));
    abort(connection);
  }

  /** Runs a long computation on the port's only other thread. */
  void compute(Runnable task) {
    var _ = context.executeBlocking(Executors.callable(task), false);
  }

  /** Runs a task on the event loop, or drops it if this port is closed. */
  @Override
  public void execute(Runnable task) {
    try {
      context.runOnContext(_ -> task.run());
    } catch (RejectedExecutionException e) {
      LOG.debug("the event loop has stopped; dropping a late task", e);
    }
  }

  /** Runs a task on the event loop after a delay. */
  public Timer.Cancellable later(Duration delay, Runnable task) {
    long timer = vertx.setTimer(delay.toMillis(), _ -> execute(task));
    return () -> vertx.cancelTimer(timer);
  }

  /** Runs a task once the event loop has read its sockets again, unless this port is closed. */
  void afterNextRead(Runnable task) {
    // Netty takes due tasks once per iteration, but runs further plain ones for up to a second.
    execute(() -> {
      var _ =
          ((ContextInternal) context)
              .nettyEventLoop()
              .schedule(() -> execute(task), 0, TimeUnit.NANOSECONDS);
    });
  }

  /** Runs a task on the event loop periodically, until this port is closed. */
  public void every(Duration period, Runnable task) {
    vertx.setPeriodic(period.toMillis(), _ -> execute(task));
  }

  private void opened(Channel connection) {
    connection.attr(DEMAND).set(new RequestScheduler.Demand());
    connection.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES_MAX));
    DisconnectDetector.keepAlive(connection);
    tls.ifPresent(layer -> layer.secure(connection));
    connections.opened(connection);
    connection.closeFuture().addListener(_ -> connections.closed(connection));
  }

  static Channel channelOf(HttpConnection connection) {
    return ((HttpServerConnection) connection).channelHandlerContext().channel();
  }

  /**
   * Closes a connection immediately. {@link HttpConnection#close} flushes first, which never
   * completes if the client stops reading.
   */
  static void abort(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    var _ = first == null ? connection.close() : first.close();
  }

  private void receive(HttpServerRequest request, Service service) {
    Channel connection = channelOf(request.connection());
    connections.headersReceived(connection);
    Exchange.Body body = new Exchange.Body(BODY_BYTES_MAX);
    request.handler(part -> {
      body.add(part);
      if (body.length() > DISCARDED_BYTES_MAX) {
        var _ = request.connection().close();
      }
    });
    request.endHandler(_ -> {
      // From here on, a request is served even if its caller leaves: it may be a release.
      if (!request.response().ended() && !request.response().closed()) {
        long arrival = Math.max(lastArrival + 1, nanos());
        lastArrival = arrival;
        Optional<RuntimeException> denial = denialOf(request, service);
        scheduler.run(
            () -> service.groupOf(request),
            () -> denial.isEmpty() ? orderingKeyOf(request, body, service) : Optional.empty(),
            connection.attr(DEMAND).get(),
            () -> serve(request, arrival, denial, body, service));
      }
    });
    request.exceptionHandler(_ -> rejectMalformed(request));
  }

  /** A denial is final: the request has no ordering key, even if its token becomes valid. */
  private static Optional<RuntimeException> denialOf(HttpServerRequest request, Service service) {
    try {
      service.admit(request);
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(e);
    }
  }

  private static Optional<?> orderingKeyOf(
      HttpServerRequest request, Exchange.Body body, Service service) {
    try {
      return service.orderingKeyOf(request, body::bytes);
    } catch (RuntimeException rejectedInItsTurn) {
      return Optional.empty();
    }
  }

  private void serve(
      HttpServerRequest request,
      long arrival,
      Optional<RuntimeException> denial,
      Exchange.Body body,
      Service service) {
    if (request.response().ended()) {
      return;
    }
    connections.requestStarted(channelOf(request.connection()));
    request.response().endHandler(_ -> connections.requestEnded(channelOf(request.connection())));
    Exchange current = new Exchange(request, arrival, this, List.of(), Map.of(), new byte[0]);
    if (denial.isPresent()) {
      current.refuse(denial.get());
      return;
    }
    try {
      List<String> path = UrlText.path(request.path() == null ? "" : request.path());
      Map<String, String> query = UrlText.query(request.query());
      Exchange exchange = new Exchange(request, arrival, this, path, query, body.bytes());
      current = exchange;
      service.serve(exchange);
    } catch (RuntimeException e) {
      current.refuse(e);
    }
  }

  /** Responds to a request that the HTTP parser rejected as malformed or too long. */
  private static void rejectMalformed(HttpServerRequest request) {
    if (request.response().ended() || request.response().closed()) {
      return;
    }
    String text =
        Wire.text(
            new ErrorView(
                "invalid",
                "request",
                "the request is malformed, its first line exceeds %s KiB, or its headers exceed %s KiB"
                    .formatted(REQUEST_LINE_BYTES_MAX >> 10, HEADER_BYTES_MAX >> 10)));
    var _ =
        request
            .response()
            .setStatusCode(400)
            .putHeader("Content-Type", "application/json; charset=utf-8")
            .putHeader("Connection", "close")
            .end(text)
            .onComplete(_ -> request.connection().close());
  }

  /** Stops listening, and gives pending responses one second to complete. Idempotent. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    await(server.shutdown(1, TimeUnit.SECONDS).toCompletionStage().toCompletableFuture());
    await(vertx.close().toCompletionStage().toCompletableFuture());
  }

  private static void await(CompletableFuture<Void> step) {
    try {
      step.get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the HTTP server did not shut down gracefully", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
