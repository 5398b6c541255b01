package io.leasehold.harness.cli;

import io.leasehold.raft.MemberConfig;
import io.leasehold.store.TlsIdentity;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a node's port for remote clients. */
final class ClientPortOptions {

  @Option(
      names = "--client-port",
      required = true,
      paramLabel = "PORT",
      description = "Serve remote clients on this port, with TLS if the node uses TLS.")
  private int port;

  @Option(
      names = "--client-bind-host",
      paramLabel = "HOST",
      description = "Address to listen on for clients (default: as for Raft traffic).")
  private @Nullable String bindHost;

  @Option(
      names = "--client-advertised-address",
      paramLabel = "HOST:PORT",
      description = "Address that clients discover (default: this node's host and --client-port).")
  private @Nullable String advertisedAddress;

  @Option(
      names = "--client-identity",
      paramLabel = "RULES",
      description = "Maps certificate names to client identities, written like --tls-identity.")
  private @Nullable TlsIdentity identity;

  @Option(
      names = "--client-revokers",
      split = "\\s*,\\s*",
      splitSynopsisLabel = ",",
      paramLabel = "ID",
      description = "Client identities that may revoke leases, or * for all (default: none).")
  private @Nullable Set<String> revokers;

  @Option(
      names = "--client-admins",
      split = "\\s*,\\s*",
      splitSynopsisLabel = ",",
      paramLabel = "ID",
      description =
          "Client identities that may administer the cluster, or * for all (default: none).")
  private @Nullable Set<String> admins;

  @Option(
      names = "--client-max-connections",
      paramLabel = "N",
      description = "Limit on clients connected to this node.")
  private @Nullable Integer maxConnections;

  @Option(
      names = "--client-max-sessions",
      paramLabel = "N",
      description = "Limit on sessions per client.")
  private @Nullable Integer maxSessions;

  @Option(
      names = "--client-max-leases",
      paramLabel = "N",
      description = "Limit on leases that one client holds or waits for.")
  private @Nullable Integer maxLeases;

  int port() {
    return port;
  }

  MemberConfig applyTo(MemberConfig member) {
    MemberConfig config = member.withClientPort(port);
    config = bindHost == null ? config : config.withClientBindHost(bindHost);
    config =
        advertisedAddress == null ? config : config.withClientAdvertisedAddress(advertisedAddress);
    config = identity == null ? config : config.withClientIdentity(identity);
    config = revokers == null ? config : config.withClientRevokers(revokers);
    config = admins == null ? config : config.withClientAdmins(admins);
    config = maxConnections == null ? config : config.withClientMaxConnections(maxConnections);
    config = maxSessions == null ? config : config.withClientMaxSessions(maxSessions);
    return maxLeases == null ? config : config.withClientMaxLeases(maxLeases);
  }
}
