package io.leasehold.harness.node;

import io.leasehold.harness.HostPort;
import io.leasehold.harness.http.HttpAccess;
import io.leasehold.harness.http.HttpPort;
import io.leasehold.harness.http.HttpStartException;
import io.leasehold.harness.http.NodeHttp;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.StoreStatus;
import java.util.Optional;

/** A lease provider with its metrics and HTTP API. Thread-safe. */
final class ServerNode implements AutoCloseable {

  private final NodeSettings settings;
  private final RaftLeases leases;
  private final NodeHttp http;
  private final NodeRegistry meters;

  private ServerNode(NodeSettings settings, RaftLeases leases, NodeHttp http, NodeRegistry meters) {
    this.settings = settings;
    this.leases = leases;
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
    HttpAccess access = HttpAccess.of(settings.http(), settings.httpToken());
    HttpPort.requireFree(settings.http());
    MemberConfig config = settings.member();
    NodeRegistry meters = new NodeRegistry();
    RaftLeases leases = null;
    try {
      leases = RaftLeases.builder(config).meters(meters.registry()).start();
      LocalMember member = new LocalMember(leases, config);
      NodeHttp http =
          NodeHttp.start(settings.http(), access, config.id(), leases, member, meters.registry());
      return new ServerNode(settings, leases, http, meters);
    } catch (RuntimeException e) {
      if (leases != null) {
        leases.close();
      }
      meters.close();
      throw e;
    }
  }

  /** Describes this node's cluster, for the startup message. */
  String cluster() {
    return "members " + Member.textOf(settings.member().members());
  }

  /** Returns why this node does not serve yet, or empty once it does. */
  Optional<String> waitsFor() {
    return leases.status().waitsFor();
  }

  /** Returns the leader's id, if this node serves and knows one. */
  Optional<String> leaderIfServing() {
    StoreStatus status = leases.status();
    boolean serves = status.waitsFor().isEmpty() && status.failure().isEmpty();
    return serves ? status.leader() : Optional.empty();
  }

  /** Returns the bound address of the HTTP API. */
  HostPort http() {
    return new HostPort(settings.http().host(), http.port());
  }

  /** Closes the provider before the HTTP server, so that pending requests get a response. */
  @Override
  public void close() {
    http.endStreams();
    leases.close();
    http.close();
    meters.close();
  }
}
