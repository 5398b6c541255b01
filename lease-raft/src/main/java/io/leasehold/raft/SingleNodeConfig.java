package io.leasehold.raft;

import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** The configuration of a development store: one member on a free loopback port. */
final class SingleNodeConfig {

  private static final String HOST = "127.0.0.1";

  /** Covers the first election in a cold JVM on a busy machine. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  private static final int ATTEMPTS = 5;

  private SingleNodeConfig() {}

  /**
   * Starts a node with such a configuration. Another socket can take the port before the node binds
   * it, and the caller cannot choose one, so that failure is retried on another port.
   */
  static <T> T start(Path dataDirectory, Function<MemberConfig, T> starter) {
    for (int attempt = 1; ; attempt++) {
      try {
        return starter.apply(of(dataDirectory));
      } catch (StoreStartException e) {
        if (attempt == ATTEMPTS || !(e.getCause() instanceof BindException)) {
          throw e;
        }
      }
    }
  }

  static MemberConfig of(Path dataDirectory) {
    Member self = new Member("n1", HOST, freePort());
    return MemberConfig.of("dev", self.id(), List.of(self), dataDirectory)
        .withRequestTimeout(REQUEST_TIMEOUT)
        .withEphemeralPort();
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new StoreStartException("Cannot open a port on " + HOST + ": " + e.getMessage(), e);
    }
  }
}
