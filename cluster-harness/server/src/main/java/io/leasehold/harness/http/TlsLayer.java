package io.leasehold.harness.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds TLS to a port's connections. One thread computes all handshakes, so a burst of them delays
 * no request on the event loop and takes at most one core. Vert.x's own TLS would queue handshakes
 * without a limit, and hide their connections from {@link Connections}. Thread-safe.
 */
final class TlsLayer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(TlsLayer.class);

  private final Supplier<SSLContext> contexts;
  private final MalformedRequests malformed;
  private final ThreadPoolExecutor handshakes =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          new DefaultThreadFactory("leasehold-https-handshakes", true));

  TlsLayer(Supplier<SSLContext> contexts, MalformedRequests malformed) {
    this.contexts = contexts;
    this.malformed = malformed;
  }

  /** Call on the event loop, before anything is read from the connection. */
  void secure(Channel connection) {
    SSLEngine engine = contexts.get().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    // A connection has one task at a time, so the connection limit also bounds the queue.
    AtomicReference<Runnable> queued = new AtomicReference<>(() -> {});
    connection.closeFuture().addListener(closed -> handshakes.remove(queued.get()));
    Executor tasks =
        task -> {
          queued.set(task);
          handshakes.execute(task);
        };
    connection.pipeline().addFirst(new Handler(engine, tasks));
  }

  @Override
  public void close() {
    handshakes.shutdownNow();
  }

  private final class Handler extends SslHandler {

    Handler(SSLEngine engine, Executor tasks) {
      super(engine, tasks);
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
      var unused = context.close();
    }
  }
}
