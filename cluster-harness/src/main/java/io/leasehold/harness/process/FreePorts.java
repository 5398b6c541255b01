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
 * Ports of this machine that nobody uses. They lie below the range that the system gives to
 * outgoing connections, so that none of those takes the port of a node that is down for a moment.
 *
 * <p>Nor does another cluster, of this process or another: a port is reserved by holding the UDP
 * port of its number, from which nothing is read.
 */
public final class FreePorts {

  private static final int FIRST = 12_000;
  private static final int LAST = 32_000;
  private static final int TRIES_MAX = 2_000;

  /** So many of those given last stay reserved: whoever has them may not use them yet. */
  private static final int RESERVED_MAX = 500;

  private static final Deque<DatagramSocket> RESERVED = new ArrayDeque<>();

  private FreePorts() {}

  /** Finds different free ports. Safe for many threads. */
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

  /** Ports that stay reserved until it is closed, however many others are found. */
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

  /** UDP first: even a look at a port that another has reserved might keep its node off it. */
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
