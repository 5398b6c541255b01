package com.example.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** A TCP proxy to a loopback port. It can drop a connection's data without closing it. */
public final class Link implements AutoCloseable {

  private final int target;
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile Predicate<ByteBuffer> cutsConnection = data -> false;

  private Link(int target, ServerSocket listener) {
    this.target = target;
    this.listener = listener;
  }

  /** Starts a proxy. The target need not listen yet. */
  public static Link to(int port) throws IOException {
    Link link = new Link(port, new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    link.start(link::acceptAll);
    return link;
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Cuts each connection at its client's next data. */
  public void cut() {
    cutAt(data -> true);
  }

  /** Cuts each connection permanently once its client sends matching data. */
  public void cutAt(Predicate<ByteBuffer> data) {
    cutsConnection = data;
  }

  /** Closes the open connections, and lets new ones work. */
  public void restore() throws IOException {
    cutAt(data -> false);
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private void acceptAll() throws IOException {
    while (true) {
      Socket client = listener.accept();
      start(() -> serve(client));
    }
  }

  private void serve(Socket client) throws IOException {
    sockets.add(client);
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      AtomicBoolean cut = new AtomicBoolean();
      start(() -> respond(server, client, cut));
      byte[] buffer = new byte[65_536];
      for (int length; (length = client.getInputStream().read(buffer)) >= 0; ) {
        if (cutsConnection.test(ByteBuffer.wrap(buffer, 0, length))) {
          cut.set(true);
        }
        if (!cut.get()) {
          server.getOutputStream().write(buffer, 0, length);
        }
      }
    } finally {
      sockets.remove(client);
    }
  }

  private static void respond(Socket server, Socket client, AtomicBoolean cut) throws IOException {
    byte[] buffer = new byte[65_536];
    try {
      for (int length; (length = server.getInputStream().read(buffer)) >= 0 && !cut.get(); ) {
        client.getOutputStream().write(buffer, 0, length);
      }
    } finally {
      if (!cut.get()) {
        client.close();
      }
    }
  }

  private interface Work {
    void run() throws IOException;
  }

  private void start(Work work) {
    threads.execute(() -> {
      try {
        work.run();
      } catch (IOException closed) {
        // A socket was closed, which ends this thread's work.
      }
    });
  }

  @Override
  public void close() throws IOException {
    listener.close();
    restore();
    threads.shutdown();
  }
}
