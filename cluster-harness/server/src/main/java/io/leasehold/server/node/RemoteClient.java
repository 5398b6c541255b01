package io.leasehold.server.node;

import io.leasehold.raft.ClientHealth;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.NodeHttp;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A node without a replica. It connects in the background, as its readiness probe shows. */
final class RemoteClient implements Backend {

  private final RemoteLeasesConfig config;
  private final RemoteLeases leases;

  RemoteClient(RemoteLeasesConfig config, MeterRegistry meters) {
    this.config = config;
    this.leases = RemoteLeases.builder(config).meters(meters).connect();
  }

  @Override
  public NodeHttp startHttp(HostPort address, HttpAccess access, PrometheusMeterRegistry registry) {
    return NodeHttp.startClient(
        address, access, leases.name(), leases, leases::health, leases::warning, registry);
  }

  @Override
  public String cluster() {
    return "remote client of " + String.join(",", config.seeds());
  }

  @Override
  public Optional<String> waitsFor() {
    return Optional.empty();
  }

  @Override
  public Optional<String> leaderIfServing() {
    return Optional.empty();
  }

  @Override
  public CompletionStage<Boolean> serves() {
    return leases.health().thenApply(ClientHealth::serves);
  }

  @Override
  public void close() {
    leases.close();
  }
}
