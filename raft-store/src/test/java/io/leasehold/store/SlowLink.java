package io.leasehold.store;

import io.leasehold.internal.concurrent.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy to a loopback port. As with packet loss, each connection is slow on its own, and one
 * that carries much data also stalls once.
 */
final class SlowLink implements AutoCloseable {

  private static final int BYTES_PER_SECOND = 1_000_000;
  private static final int STALL_AFTER_BYTES = 300_000;
  private static final Duration STALL = Duration.ofSeconds(4);

  private final ServerSocket listener = new ServerSocket();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicInteger stalls = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  SlowLink(int port, int target) throws IOException {
    listener.setReceiveBufferSize(16_384);
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    Threads.daemon("slow-link", () -> acceptAll(target)).start();
  }

  /** The number of connections that have carried enough data to stall. */
  int stalls() {
    return stalls.get();
  }

  /** The bytes that were forwarded to the target. */
  long bytes() {
    return bytes.get();
  }

  private void acceptAll(int target) {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        sockets.add(client);
        try {
          Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
          sockets.add(server);
          Threads.daemon("slow-link", () -> pump(client, server, true)).start();
          Threads.daemon("slow-link", () -> pump(server, client, false)).start();
        } catch (IOException targetIsDown) {
          client.close();
        }
      } catch (IOException closed) {
        // The loop's condition handles this.
      }
    }
  }

  private void pump(Socket from, Socket to, boolean slow) {
    byte[] buffer = new byte[16_384];
    long total = 0;
    try (from;
        to) {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        if (slow) {
          boolean stall = total < STALL_AFTER_BYTES && total + length >= STALL_AFTER_BYTES;
          stalls.addAndGet(stall ? 1 : 0);
          LockSupport.parkNanos(
              stall ? STALL.toNanos() : length * 1_000_000_000L / BYTES_PER_SECOND);
          total += length;
          bytes.addAndGet(length);
        }
        to.getOutputStream().write(buffer, 0, length);
      }
    } catch (IOException closed) {
      // Either side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
