package io.leasehold.store.config;

import io.leasehold.LeaseLimits;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.protocol.Work;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * How a member serves remote clients. The rights, quotas and work budget also apply to the server's
 * HTTP port. Immutable and validated on construction; {@code MemberConfig} documents the settings.
 *
 * @param port the listen port; 0 if it is closed
 */
public record ClientPortConfig(
    int port,
    Optional<String> bindHost,
    Optional<String> advertisedAddress,
    Optional<TlsIdentity> identity,
    Set<String> revokers,
    Set<String> admins,
    Set<String> monitors,
    Map<String, Set<String>> prefixes,
    Quotas quotas,
    int workMax,
    int maxConnections,
    int maxSessionsPerClient,
    int maxLeasesPerClient) {

  /** The defaults. */
  public static final ClientPortConfig CLOSED =
      new ClientPortConfig(
          0,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Set.of(),
          Set.of(),
          Set.of(),
          Map.of(),
          Quotas.NONE,
          Work.DEFAULT_BUDGET,
          2_000,
          256,
          10_000);

  public ClientPortConfig {
    requireWithin("maxConnections", maxConnections, 40_000);
    requireWithin("maxSessionsPerClient", maxSessionsPerClient, 10_000);
    requireWithin("maxLeasesPerClient", maxLeasesPerClient, 20_000);
    if (workMax < 1) {
      throw new IllegalArgumentException("workMax must be at least 1: " + workMax);
    }
    if (bindHost.filter(String::isBlank).isPresent()) {
      throw new IllegalArgumentException("the client port's bindHost must not be blank");
    }
    advertisedAddress = advertisedAddress.map(ClientPortConfig::normalized);
    revokers = checkedCopy("a revoker", revokers);
    admins = checkedCopy("an admin", admins);
    monitors = checkedCopy("a monitor", monitors);
    prefixes = checkedCopy(prefixes);
    if (!prefixes.isEmpty() && admins.contains("*")) {
      throw new IllegalArgumentException(
          "client-prefixes would have no effect, because client-admins is * and admins may use every name; list the admins' identities");
    }
  }

  /** Returns the defaults with an open port. */
  public static ClientPortConfig of(int port) {
    return CLOSED.withPort(port);
  }

  public boolean isOpen() {
    return port != 0;
  }

  public ClientPortConfig withPort(int number) {
    requireWithin("the client port", number, 65_535);
    return with(copy -> copy.port = number);
  }

  public ClientPortConfig withBindHost(String host) {
    return with(copy -> copy.bindHost = Optional.of(host));
  }

  public ClientPortConfig withAdvertisedAddress(String address) {
    return with(copy -> copy.advertisedAddress = Optional.of(address));
  }

  public ClientPortConfig withIdentity(TlsIdentity mapping) {
    return with(copy -> copy.identity = Optional.of(mapping));
  }

  public ClientPortConfig withRevokers(Set<String> identities) {
    return with(copy -> copy.revokers = identities);
  }

  public ClientPortConfig withAdmins(Set<String> identities) {
    return with(copy -> copy.admins = identities);
  }

  public ClientPortConfig withMonitors(Set<String> identities) {
    return with(copy -> copy.monitors = identities);
  }

  public ClientPortConfig withPrefixes(Map<String, Set<String>> byIdentity) {
    if (byIdentity.isEmpty()) {
      throw new IllegalArgumentException(
          "client-prefixes lists no identity; add one, or leave it unset to permit every name");
    }
    return with(copy -> copy.prefixes = byIdentity);
  }

  public ClientPortConfig withQuotas(Quotas caps) {
    return with(copy -> copy.quotas = caps);
  }

  public ClientPortConfig withWorkMax(int units) {
    return with(copy -> copy.workMax = units);
  }

  public ClientPortConfig withMaxConnections(int max) {
    return with(copy -> copy.maxConnections = max);
  }

  public ClientPortConfig withMaxSessionsPerClient(int max) {
    return with(copy -> copy.maxSessionsPerClient = max);
  }

  public ClientPortConfig withMaxLeasesPerClient(int max) {
    return with(copy -> copy.maxLeasesPerClient = max);
  }

  private ClientPortConfig with(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new ClientPortConfig(
        copy.port,
        copy.bindHost,
        copy.advertisedAddress,
        copy.identity,
        copy.revokers,
        copy.admins,
        copy.monitors,
        copy.prefixes,
        copy.quotas,
        copy.workMax,
        copy.maxConnections,
        copy.maxSessionsPerClient,
        copy.maxLeasesPerClient);
  }

  private final class Copy {
    int port = port();
    Optional<String> bindHost = bindHost();
    Optional<String> advertisedAddress = advertisedAddress();
    Optional<TlsIdentity> identity = identity();
    Set<String> revokers = revokers();
    Set<String> admins = admins();
    Set<String> monitors = monitors();
    Map<String, Set<String>> prefixes = prefixes();
    Quotas quotas = quotas();
    int workMax = workMax();
    int maxConnections = maxConnections();
    int maxSessionsPerClient = maxSessionsPerClient();
    int maxLeasesPerClient = maxLeasesPerClient();
  }

  private static void checkIdentity(String subject, String identity) {
    if (!identity.matches("[*]|[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "%s must be * or a client identity of 1 to 64 letters, digits, dots, underscores or hyphens: %s"
              .formatted(subject, Quoted.text(identity)));
    }
  }

  private static Set<String> checkedCopy(String subject, Set<String> identities) {
    identities.forEach(identity -> checkIdentity(subject, identity));
    return Set.copyOf(identities);
  }

  private static Map<String, Set<String>> checkedCopy(Map<String, Set<String>> byIdentity) {
    Map<String, Set<String>> copy = new TreeMap<>();
    byIdentity.forEach((identity, prefixes) -> {
      checkIdentity("the user of a prefix", identity);
      for (String prefix : prefixes) {
        Optional<String> fault = LeaseLimits.faultInPrefix(prefix);
        if (fault.isPresent()) {
          throw new IllegalArgumentException("a prefix of " + identity + " " + fault.get());
        }
      }
      copy.put(identity, Collections.unmodifiableSet(new TreeSet<>(prefixes)));
    });
    return Collections.unmodifiableMap(copy);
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
