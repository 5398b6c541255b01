package io.leasehold.harness.chaos;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/**
 * Prints the round trip to each host in its arguments, in milliseconds: the shortest time in which
 * the host refused a connection. Runs in a node's network namespace.
 */
public final class RoundTripMain {

  private static final int CLOSED_PORT = 9;
  private static final int ATTEMPTS = 2;
  private static final int TIMEOUT_MILLIS = 10_000;

  private RoundTripMain() {}

  /** Fails if a host does not respond. */
  public static void main(String[] hosts) throws IOException {
    for (String host : hosts) {
      long shortest = Long.MAX_VALUE;
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        shortest = Math.min(shortest, measure(new InetSocketAddress(host, CLOSED_PORT)));
      }
      System.out.println(TimeUnit.NANOSECONDS.toMillis(shortest));
    }
  }

  private static long measure(InetSocketAddress address) throws IOException {
    long start = System.nanoTime();
    try (Socket socket = new Socket()) {
      socket.connect(address, TIMEOUT_MILLIS);
    } catch (ConnectException _) {
      // The refusal is the response.
    }
    return System.nanoTime() - start;
  }
}
