package io.leasehold.internal.provider;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy to a loopback server. It can be stalled: data sent during a stall is delivered after
 * {@link #mend}. Thread-safe.
 */
public final class CuttableLink implements AutoCloseable {

  private final int target;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> silenced = ConcurrentHashMap.newKeySet();
  private final Gate toServer = new Gate();
  private final Gate toClient = new Gate();
  private volatile long nanosPerByte;

  private CuttableLink(int target, ServerSocket listener) {
    this.target = target;
    this.listener = listener;
  }

  /** Starts a proxy to a loopback port. */
  public static CuttableLink to(int port) {
    try {
      CuttableLink link =
          new CuttableLink(port, new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
      start("link", link::acceptAll);
      return link;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a proxy to port " + port, e);
    }
  }

  /** Returns the address for the client. */
  public String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Stalls traffic in both directions. */
  public void cut() {
    toServer.set(false);
    toClient.set(false);
  }

  /** Stalls traffic from the server to the client. */
  public void deafen() {
    toClient.set(false);
  }

  /** Limits the rate of each connection, in each direction. */
  public void limitTo(int bytesPerSecond) {
    nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
  }

  /** Drops all data of the open connections permanently; new connections work. */
  public void silenceOpenConnections() {
    silenced.addAll(sockets);
  }

  /** Closes the open connections; new connections work. */
  public void closeOpenConnections() {
    sockets.forEach(CuttableLink::closeUnchecked);
  }

  /** Resumes traffic in both directions. */
  public void mend() {
    toServer.set(true);
    toClient.set(true);
  }

  @Override
  public void close() {
    closeUnchecked(listener);
    sockets.forEach(CuttableLink::closeUnchecked);
    mend();
  }

  private void acceptAll() throws IOException {
    while (true) {
      Socket client = track(listener.accept());
      try {
        Socket server = track(new Socket(InetAddress.getLoopbackAddress(), target));
        start("link-to-server", () -> pump(client, server, toServer));
        start("link-to-client", () -> pump(server, client, toClient));
      } catch (ConnectException serverIsDown) {
        closeUnchecked(client);
      }
    }
  }

  private Socket track(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    sockets.add(socket);
    if (listener.isClosed()) {
      closeUnchecked(socket);
    }
    return socket;
  }

  private void pump(Socket from, Socket to, Gate gate) throws IOException, InterruptedException {
    try {
      byte[] buffer = new byte[16_384];
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        LockSupport.parkNanos(length * nanosPerByte);
        gate.pass();
        if (!silenced.contains(from)) {
          out.write(buffer, 0, length);
        }
      }
      gate.pass();
    } finally {
      closeUnchecked(from);
      closeUnchecked(to);
    }
  }

  private static void closeUnchecked(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      throw new IllegalStateException("cannot close a socket", e);
    }
  }

  private static void start(String name, Work work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException | InterruptedException end) {
                // A socket was closed, which ends this thread.
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private static final class Gate {

    private boolean open = true;

    synchronized void set(boolean nowOpen) {
      open = nowOpen;
      notifyAll();
    }

    synchronized void pass() throws InterruptedException {
      while (!open) {
        wait();
      }
    }
  }
}
