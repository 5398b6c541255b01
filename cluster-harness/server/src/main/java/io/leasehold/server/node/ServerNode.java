package io.leasehold.server.node;

import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.HttpPort;
import io.leasehold.server.http.HttpStartException;
import io.leasehold.server.http.NodeHttp;
import io.leasehold.store.StoreStartException;

/** A member or remote client with its metrics and HTTP API. Thread-safe. */
final class ServerNode implements AutoCloseable {

  private final Backend backend;
  private final NodeSettings settings;
  private final NodeHttp http;
  private final NodeRegistry meters;

  private ServerNode(Backend backend, NodeSettings settings, NodeHttp http, NodeRegistry meters) {
    this.backend = backend;
    this.settings = settings;
    this.http = http;
    this.meters = meters;
  }

  /**
   * Starts a node. Returns once it serves HTTP, without waiting for other members.
   *
   * @throws StoreStartException if the member cannot start
   * @throws HttpStartException if the HTTP API cannot start
   */
  static ServerNode start(NodeSettings settings) {
    HttpAccess access = settings.access();
    HttpPort.requireFree(settings.http());
    NodeRegistry meters = new NodeRegistry();
    Backend backend = null;
    try {
      backend = settings.startBackend(meters.registry());
      NodeHttp http = backend.startHttp(settings.http(), access, meters.registry());
      settings.protection().startReloading();
      return new ServerNode(backend, settings, http, meters);
    } catch (RuntimeException e) {
      if (backend != null) {
        backend.close();
      }
      meters.close();
      throw e;
    }
  }

  Backend backend() {
    return backend;
  }

  /** Returns the bound address of the HTTP API. */
  HostPort http() {
    return new HostPort(settings.http().host(), http.port());
  }

  String url() {
    return settings.access().scheme() + "://" + http().uri().getRawAuthority();
  }

  /** Closes the backend before the HTTP server, so that pending requests get a response. */
  @Override
  public void close() {
    http.endStreams();
    backend.close();
    http.close();
    settings.protection().stopReloading();
    meters.close();
  }
}
