package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import io.leasehold.text.Quoted;
import java.util.Optional;
import java.util.Set;

/**
 * The port on which a member serves remote clients. Immutable and validated on construction. Give
 * all members the same identity mapping, revokers and limits. Prefer {@code MemberConfig} in {@code
 * lease-raft}, which also has the admins, prefixes and quotas.
 *
 * <p>The port uses mutual TLS if the member does. A client's certificate then states its identity
 * in a URI subject alternative name: {@code leasehold-client:shop/billing} for identity {@code
 * billing} in cluster {@code shop}. Any number of clients may share an identity.
 *
 * @param port the listen port, 1 to 65535
 * @param bindHost the listen address; defaults to the member's
 * @param advertisedAddress the {@code host:port} that clients discover; defaults to the member's
 *     host and this port
 * @param identity the mapping from other subject alternative names to client identities
 * @param revokers the identities that may revoke leases; none by default. {@code *} permits all
 *     clients, and is the only way to permit plaintext clients
 * @param maxConnections the clients connected to this member at a time; 2,000 by default
 * @param maxSessionsPerClient a client needs one session, plus one per timed lease; 256 by default
 * @param maxLeasesPerClient the leases that a client holds or waits for; 10,000 by default
 */
public record ClientPortConfig(
    int port,
    Optional<String> bindHost,
    Optional<String> advertisedAddress,
    Optional<TlsIdentity> identity,
    Set<String> revokers,
    int maxConnections,
    int maxSessionsPerClient,
    int maxLeasesPerClient) {

  /**
   * @throws IllegalArgumentException if a value is outside its limits
   */
  public ClientPortConfig {
    requireNonNull(identity, "identity");
    revokers = Set.copyOf(revokers);
    requireWithin("the client port", port, 65_535);
    requireWithin("maxConnections", maxConnections, 40_000);
    requireWithin("maxSessionsPerClient", maxSessionsPerClient, 10_000);
    requireWithin("maxLeasesPerClient", maxLeasesPerClient, 20_000);
    if (bindHost.filter(String::isBlank).isPresent()) {
      throw new IllegalArgumentException("the client port's bindHost must not be blank");
    }
    advertisedAddress = advertisedAddress.map(ClientPortConfig::normalized);
    for (String revoker : revokers) {
      if (!revoker.matches("[*]|[A-Za-z0-9._-]{1,64}")) {
        throw new IllegalArgumentException(
            "a revoker must be * or a client identity of 1 to 64 letters, digits, dots, underscores or hyphens: "
                + Quoted.text(revoker));
      }
    }
  }

  /** Returns a configuration with default settings. */
  public static ClientPortConfig of(int port) {
    return new ClientPortConfig(
        port, Optional.empty(), Optional.empty(), Optional.empty(), Set.of(), 2_000, 256, 10_000);
  }

  /** Returns a copy with the given listen address. */
  public ClientPortConfig withBindHost(String host) {
    return new ClientPortConfig(
        port,
        Optional.of(host),
        advertisedAddress,
        identity,
        revokers,
        maxConnections,
        maxSessionsPerClient,
        maxLeasesPerClient);
  }

  /** Returns a copy that advertises the given {@code host:port}. */
  public ClientPortConfig withAdvertisedAddress(String address) {
    return new ClientPortConfig(
        port,
        bindHost,
        Optional.of(address),
        identity,
        revokers,
        maxConnections,
        maxSessionsPerClient,
        maxLeasesPerClient);
  }

  /** Returns a copy with an identity mapping, which must not match a member's certificate. */
  public ClientPortConfig withIdentity(TlsIdentity mapping) {
    return new ClientPortConfig(
        port,
        bindHost,
        advertisedAddress,
        Optional.of(mapping),
        revokers,
        maxConnections,
        maxSessionsPerClient,
        maxLeasesPerClient);
  }

  /** Returns a copy that permits these identities to revoke the leases that they may use. */
  public ClientPortConfig withRevokers(Set<String> identities) {
    return new ClientPortConfig(
        port,
        bindHost,
        advertisedAddress,
        identity,
        identities,
        maxConnections,
        maxSessionsPerClient,
        maxLeasesPerClient);
  }

  /** Returns a copy with the given connection limit, at most 40,000. */
  public ClientPortConfig withMaxConnections(int max) {
    return new ClientPortConfig(
        port,
        bindHost,
        advertisedAddress,
        identity,
        revokers,
        max,
        maxSessionsPerClient,
        maxLeasesPerClient);
  }

  /** Returns a copy with the given session limit, at most 10,000. */
  public ClientPortConfig withMaxSessionsPerClient(int max) {
    return new ClientPortConfig(
        port,
        bindHost,
        advertisedAddress,
        identity,
        revokers,
        maxConnections,
        max,
        maxLeasesPerClient);
  }

  /** Returns a copy with the given lease limit, at most 20,000. */
  public ClientPortConfig withMaxLeasesPerClient(int max) {
    return new ClientPortConfig(
        port,
        bindHost,
        advertisedAddress,
        identity,
        revokers,
        maxConnections,
        maxSessionsPerClient,
        max);
  }

  private static String normalized(String address) {
    try {
      return Member.at("any", address).address();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the advertised client address is malformed: %s; write host:port, and IPv6 as [address]:port"
              .formatted(Quoted.text(address)),
          e);
    }
  }

  private static void requireWithin(String name, int value, int max) {
    if (value < 1 || value > max) {
      throw new IllegalArgumentException("%s must be 1 to %s: %s".formatted(name, max, value));
    }
  }
}
