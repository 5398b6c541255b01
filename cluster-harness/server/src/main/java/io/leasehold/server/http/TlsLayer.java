package io.leasehold.server.http;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.connections.HandshakeAdmission;
import io.leasehold.time.Timer;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Adds TLS to a port's connections, with the client port's {@link HandshakeAdmission}. Vert.x's own
 * TLS would queue handshakes without a limit, and hide their connections from {@link Connections}.
 * Thread-safe.
 */
final class TlsLayer {

  private static final QueuedLogger LOG = QueuedLogger.of(TlsLayer.class);

  /** Frees a handshake thread if the event loop has stopped. */
  private static final Duration LOOP_WAIT_MAX = Duration.ofSeconds(1);

  /**
   * The pauses between handshakes, while renewals are late, in one round of all waiting hosts. A
   * probe must get its turn within the queue's limit.
   */
  private static final Duration LATE_ROUND = Duration.ofSeconds(2);

  private static final int LATE_ROUND_HOSTS_MIN = 4;

  /** With fewer handshakes in the queue, they are not the cause of the lateness. */
  private static final int LATE_WAITING_MIN = 16;

  private final Supplier<SSLContext> contexts;
  private final CountedWarning malformed;
  private final CountedWarning rejected;
  private final Executor nextIteration;
  private final Timer timer;
  private final BooleanSupplier late;
  private final HandshakeAdmission handshakes =
      HandshakeAdmission.onThreads("leasehold-https-handshakes", System::nanoTime);

  /** Opens in the event loop's iteration after the newest handshake's first step. */
  private final AtomicReference<CountDownLatch> loopCaughtUp =
      new AtomicReference<>(new CountDownLatch(0));

  /**
   * @param nextIteration runs a task after the event loop has next read its sockets
   * @param late whether renewals are late
   */
  TlsLayer(
      Supplier<SSLContext> contexts,
      CountedWarning malformed,
      CountedWarning rejected,
      Executor nextIteration,
      Timer timer,
      BooleanSupplier late) {
    this.timer = timer;
    this.late = late;
    this.nextIteration = nextIteration;
    this.rejected = rejected;
    this.contexts = contexts;
    this.malformed = malformed;
  }

  /** Call on the event loop, before anything is read from the connection. */
  void secure(Channel connection) {
    SSLEngine engine = contexts.get().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    Handler handler = new Handler(engine, new Steps(connection));
    connection.pipeline().addFirst(handler);
    // A caller may send close_notify, and then wait for this side to close the socket.
    handler
        .sslCloseFuture()
        .addListener(_ -> connection.eventLoop().execute(() -> closeIfOpen(connection)));
  }

  private static void closeIfOpen(Channel connection) {
    if (connection.isActive()) {
      var _ = connection.close();
    }
  }

  /**
   * Begins a handshake, and then waits until the event loop has caught up with the previous one.
   * Each handshake also costs the loop as much as several renewals. While the loop is busy, new
   * connections must therefore wait in the queue, which has limits, and not in front of renewals.
   * While renewals are late, few begin at all: a rejected acquire would return on a new connection.
   */
  private void runPaced(Runnable firstStep) {
    firstStep.run();
    CountDownLatch caughtUp = new CountDownLatch(1);
    CountDownLatch awaited = loopCaughtUp.getAndSet(caughtUp);
    if (late.getAsBoolean() && handshakes.waiting() >= LATE_WAITING_MIN) {
      Duration pause =
          LATE_ROUND.dividedBy(Math.max(LATE_ROUND_HOSTS_MIN, handshakes.waitingHosts()));
      nextIteration.execute(() -> {
        var _ = timer.schedule(pause, caughtUp::countDown);
      });
      awaited = caughtUp;
    } else {
      nextIteration.execute(caughtUp::countDown);
    }
    try {
      var _ = awaited.await(LOOP_WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Only the first task of the engine, which follows a complete ClientHello, can be rejected. */
  private final class Steps implements Executor {

    private final Channel connection;
    private boolean offered;

    Steps(Channel connection) {
      this.connection = connection;
    }

    @Override
    public void execute(Runnable step) {
      if (offered) {
        handshakes.proceed(() -> {
          if (connection.isActive()) {
            step.run();
          }
        });
        return;
      }
      offered = true;
      var hello =
          new HandshakeAdmission.Hello(
              () -> runPaced(step), () -> connection.eventLoop().execute(this::reject));
      handshakes.offer(hello, connection.remoteAddress(), true);
      connection.closeFuture().addListener(_ -> handshakes.withdraw(hello));
    }

    private void reject() {
      rejected.record(
          connection.remoteAddress()
              + ": too many TLS handshakes are waiting; keep connections open, or give this node more processors");
      ChannelHandlerContext first = connection.pipeline().firstContext();
      if (first != null) {
        var unusedWrite =
            first.writeAndFlush(Unpooled.wrappedBuffer(HandshakeAdmission.busyAlert()));
        var unusedClose = first.close();
      }
    }
  }

  private final class Handler extends SslHandler {

    Handler(SSLEngine engine, Executor tasks) {
      super(engine, tasks);
    }

    /** Input accumulates only while a step waits for its thread, which includes a renegotiation. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      super.channelRead(context, bytes);
      if (actualReadableBytes() > HandshakeAdmission.BYTES_MAX) {
        malformed.record(
            context.channel().remoteAddress() + " (too much input during its TLS handshake)");
        var _ = context.close();
      }
    }

    /** Logs no message of the failure: for a plaintext request, it may quote the token. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      LOG.debug("closing an HTTPS connection after a {}", failure.getClass().getName());
      if (failure instanceof DecoderException) {
        malformed.record(
            context.channel().remoteAddress()
                + " (TLS failed: it must use https:// and trust this node's certificate)");
      }
      var _ = context.close();
    }
  }
}
