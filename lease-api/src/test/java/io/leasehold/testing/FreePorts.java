package io.leasehold.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds loopback ports that stay free while their server is down. They lie below the ephemeral
 * range, and are reserved against other test JVMs and the harness by binding the UDP port with the
 * same number. Thread-safe.
 */
public final class FreePorts {

  private static final int FIRST = 12_000;
  private static final int COUNT = 20_000;
  private static final int RESERVED_MAX = 500;
  private static final Deque<DatagramSocket> RESERVED = new ArrayDeque<>();

  private static int next = ThreadLocalRandom.current().nextInt(COUNT);

  private FreePorts() {}

  /** Returns a port that this JVM has not returned recently. */
  public static synchronized int next() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    for (int attempt = 0; attempt < COUNT; attempt++) {
      int port = FIRST + next++ % COUNT;
      while (RESERVED.size() >= RESERVED_MAX) {
        RESERVED.remove().close();
      }
      try {
        RESERVED.add(new DatagramSocket(port, loopback));
        new ServerSocket(port, 1, loopback).close();
        return port;
      } catch (IOException taken) {
        // Try the next one.
      }
    }
    throw new IllegalStateException("no free port on " + loopback);
  }
}
