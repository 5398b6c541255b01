package io.leasehold.harness.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds unused local ports. They are below the ephemeral range, so that an outgoing connection
 * cannot take the port of a node that is briefly down.
 *
 * <p>To keep other clusters in any process from taking a port, it is reserved by binding the UDP
 * port with the same number. Nothing is read from that socket.
 */
public final class FreePorts {

  private static final int FIRST = 12_000;
  private static final int LAST = 32_000;
  private static final int TRIES_MAX = 2_000;

  /**
   * The number of recently returned ports that stay reserved, because they may not be bound yet.
   */
  private static final int RESERVED_MAX = 500;

  private static final Deque<DatagramSocket> RESERVED = new ArrayDeque<>();

  private FreePorts() {}

  /** Finds distinct free ports. Thread-safe. */
  public static synchronized List<Integer> find(int count) {
    List<Integer> ports = new ArrayList<>();
    for (int tries = 0; ports.size() < count; tries++) {
      if (tries == TRIES_MAX) {
        throw new IllegalStateException("cannot find " + count + " free ports on this machine");
      }
      int port = ThreadLocalRandom.current().nextInt(FIRST, LAST);
      if (reserve(port)) {
        ports.add(port);
      }
    }
    while (RESERVED.size() > RESERVED_MAX) {
      RESERVED.remove().close();
    }
    return List.copyOf(ports);
  }

  /** Keeps ports reserved until it is closed, however many other ports are found. */
  public static final class Reservation implements AutoCloseable {

    private final List<DatagramSocket> sockets = new ArrayList<>();

    /** Reserves another port. */
    public int next() {
      DatagramSocket socket = takeReserved();
      sockets.add(socket);
      return socket.getLocalPort();
    }

    @Override
    public void close() {
      sockets.forEach(DatagramSocket::close);
    }
  }

  private static synchronized DatagramSocket takeReserved() {
    find(1);
    return RESERVED.removeLast();
  }

  /**
   * Binds UDP first, because probing a TCP port that is reserved elsewhere could make its node's
   * bind fail.
   */
  static synchronized boolean reserve(int port) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try {
      RESERVED.add(new DatagramSocket(port, loopback));
      new ServerSocket(port, 1, loopback).close();
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
