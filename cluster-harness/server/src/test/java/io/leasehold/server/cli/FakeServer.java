package io.leasehold.server.cli;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.leasehold.server.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** An HTTP server on loopback with one handler for all paths. */
final class FakeServer implements AutoCloseable {
  private final HttpServer server;

  FakeServer(HttpHandler handler) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", handler);
    server.start();
  }

  HostPort address() {
    return new HostPort(HostPort.LOOPBACK, server.getAddress().getPort());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
