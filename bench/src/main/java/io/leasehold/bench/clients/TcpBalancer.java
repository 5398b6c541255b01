package io.leasehold.bench.clients;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A round-robin TCP balancer on loopback, without health checks. It runs on one thread, whereas the
 * harness' relay needs four per connection. Thread-safe.
 */
final class TcpBalancer implements AutoCloseable {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int BACKLOG = 4_096;
  private static final int BUFFER_BYTES = 4_096;

  private final List<Integer> backends;
  private final AsynchronousChannelGroup group;
  private final AsynchronousServerSocketChannel listener;
  private final AtomicInteger accepted = new AtomicInteger();

  TcpBalancer(List<Integer> backendPorts) throws IOException {
    backends = List.copyOf(backendPorts);
    group = AsynchronousChannelGroup.withFixedThreadPool(1, Executors.defaultThreadFactory());
    listener =
        AsynchronousServerSocketChannel.open(group)
            .bind(new InetSocketAddress(LOOPBACK, 0), BACKLOG);
    accept();
  }

  int port() throws IOException {
    return ((InetSocketAddress) listener.getLocalAddress()).getPort();
  }

  int accepted() {
    return accepted.get();
  }

  private void accept() {
    listener.accept(List.of(listener), new Then<>(this::connect));
  }

  private void connect(AsynchronousSocketChannel client) throws IOException {
    int port = backends.get(accepted.getAndIncrement() % backends.size());
    AsynchronousSocketChannel member = AsynchronousSocketChannel.open(group);
    member.connect(
        new InetSocketAddress(LOOPBACK, port),
        List.of(client, member),
        new Then<>(connected -> {
          client.setOption(StandardSocketOptions.TCP_NODELAY, true);
          member.setOption(StandardSocketOptions.TCP_NODELAY, true);
          forward(client, member, ByteBuffer.allocate(BUFFER_BYTES).flip());
          forward(member, client, ByteBuffer.allocate(BUFFER_BYTES).flip());
        }));
    accept();
  }

  private static void forward(
      AsynchronousSocketChannel from, AsynchronousSocketChannel to, ByteBuffer pending) {
    List<Closeable> both = List.of(from, to);
    if (pending.hasRemaining()) {
      to.write(pending, both, new Then<>(count -> forward(from, to, pending)));
    } else {
      from.read(
          pending.clear(),
          both,
          new Then<>(count -> {
            if (count < 0) {
              closeAll(both);
            } else {
              forward(from, to, pending.flip());
            }
          }));
    }
  }

  private static void closeAll(List<Closeable> channels) {
    for (Closeable channel : channels) {
      try {
        channel.close();
      } catch (IOException e) {
        // The channel is unusable either way.
      }
    }
  }

  @Override
  public void close() throws IOException {
    group.shutdownNow();
  }

  private interface Step<T> {
    void run(T result) throws IOException;
  }

  /** Runs the next step, or closes the attached channels after a failure. */
  private record Then<T>(Step<T> step) implements CompletionHandler<T, List<Closeable>> {
    @Override
    public void completed(T result, List<Closeable> channels) {
      try {
        step.run(result);
      } catch (IOException e) {
        failed(e, channels);
      }
    }

    @Override
    public void failed(Throwable failure, List<Closeable> channels) {
      closeAll(channels);
    }
  }
}
