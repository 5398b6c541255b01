package com.example.support;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Finds unused loopback ports below the ephemeral range, where no outgoing connection takes them.
 */
public final class FreePorts {

  private static int next = 12_000 + (int) (ProcessHandle.current().pid() % 1_000) * 20;

  private FreePorts() {}

  /** Returns a port that this JVM has not returned before. */
  public static synchronized int next() throws IOException {
    try (ServerSocket probe = new ServerSocket(next++, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    } catch (BindException inUse) {
      return next();
    }
  }
}
