package io.leasehold.raft.spring;

import static io.leasehold.raft.spring.LeaseholdProperties.checked;
import static io.leasehold.raft.spring.LeaseholdProperties.set;
import static io.leasehold.raft.spring.LeaseholdProperties.text;

import io.leasehold.raft.RaftLeasesConfig;
import io.leasehold.store.ClientPortConfig;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.TlsIdentity;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * The properties of a node's client port. They apply only if {@code leasehold.client-port} is set.
 *
 * @param clientBindHost Address to listen on for clients. Defaults to the node's.
 * @param clientAdvertisedAddress The host:port that clients discover.
 * @param clientIdentity Mapping from client identities to certificate names.
 * @param clientRevokers Client identities that may revoke leases, or * for all.
 * @param clientMaxConnections Limit on clients connected to this node.
 * @param clientMaxSessions Limit on sessions per client.
 * @param clientMaxLeases Limit on leases that one client holds or waits for.
 */
@ConfigurationProperties("leasehold")
record ClientPortProperties(
    @Nullable String clientBindHost,
    @Nullable String clientAdvertisedAddress,
    @Nullable String clientIdentity,
    @DefaultValue Set<String> clientRevokers,
    @Nullable Integer clientMaxConnections,
    @Nullable Integer clientMaxSessions,
    @Nullable Integer clientMaxLeases) {

  private static final String PORT = "leasehold.client-port";

  /** Skips the URL that Kubernetes puts in LEASEHOLD_CLIENT_PORT for a Service of that name. */
  static Optional<Integer> port(Environment environment) {
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      Binder binder =
          new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment));
      String value = binder.bind(PORT, String.class).orElse(null);
      if (value != null && !value.matches("(tcp|udp|sctp)://.*")) {
        return text(value).map(set -> binder.bind(PORT, Integer.class).get());
      }
    }
    return Optional.empty();
  }

  RaftLeasesConfig applyTo(RaftLeasesConfig node, Environment environment) {
    return port(environment)
        .map(this::config)
        .map(port -> set(node.store(), "client-port", port, StoreConfig::withClientPort))
        .map(node::withStore)
        .orElse(node);
  }

  private ClientPortConfig config(int number) {
    ClientPortConfig port = checked(PORT, () -> ClientPortConfig.of(number));
    port = set(port, "client-revokers", clientRevokers, ClientPortConfig::withRevokers);
    port =
        set(
            port,
            "client-bind-host",
            text(clientBindHost).orElse(null),
            ClientPortConfig::withBindHost);
    port =
        set(
            port,
            "client-advertised-address",
            text(clientAdvertisedAddress).orElse(null),
            ClientPortConfig::withAdvertisedAddress);
    port =
        set(
            port,
            "client-identity",
            text(clientIdentity).orElse(null),
            (config, rules) -> config.withIdentity(TlsIdentity.parse(rules)));
    port =
        set(
            port,
            "client-max-connections",
            clientMaxConnections,
            ClientPortConfig::withMaxConnections);
    port =
        set(
            port,
            "client-max-sessions",
            clientMaxSessions,
            ClientPortConfig::withMaxSessionsPerClient);
    return set(
        port, "client-max-leases", clientMaxLeases, ClientPortConfig::withMaxLeasesPerClient);
  }
}
