package io.leasehold.harness.http;

import io.netty.channel.EventLoopGroup;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.transport.Transport;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections on the event loop that serves them. In a burst, a separate acceptor thread
 * would open file descriptors faster than {@link Connections} can limit them. Requires a {@code
 * Vertx} with one event loop.
 */
final class OneLoopTransport implements Transport {

  @Override
  public String name() {
    return "nio, one loop";
  }

  @Override
  public boolean available() {
    return true;
  }

  @Override
  public @Nullable Throwable unavailabilityCause() {
    return null;
  }

  @Override
  public io.vertx.core.spi.transport.Transport implementation() {
    return new OneGroup();
  }

  private static final class OneGroup extends NioTransport {

    private @Nullable EventLoopGroup group;

    @Override
    public synchronized EventLoopGroup eventLoopGroup(
        int type, int threads, ThreadFactory threadFactory, int ioRatio) {
      EventLoopGroup one = group;
      if (one == null) {
        one = super.eventLoopGroup(type, threads, threadFactory, ioRatio);
        group = one;
      }
      return one;
    }
  }
}
