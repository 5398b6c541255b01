package io.leasehold.raft.spring;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.ElectionTimeouts;
import io.leasehold.raft.RaftLeasesConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.guard.TlsCheck;
import io.leasehold.text.Padding;
import io.leasehold.text.ProcessName;
import io.leasehold.time.DurationText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationStyle;

/**
 * The {@code leasehold.*} properties, except for the members: see {@link MembersProperty}.
 * Durations are bound as text, because a converter would apply to the whole application.
 *
 * @param cluster Name of the cluster, the same on all its members.
 * @param id Which of the members this node is, or the name of a remote client.
 * @param dir Data directory of this node, on a persistent disk.
 * @param bindHost Address to listen on. Defaults to this node's host in the member list.
 * @param bindPort Port to listen on. Defaults to this node's port in the member list.
 * @param insecureNetwork Whether to allow plaintext on addresses other than loopback.
 * @param tls Mutual TLS with members and clients.
 * @param listener Whether this node joins as a non-voting member.
 * @param margin Fraction of each TTL that a holder gives up early, from 0.01 to 0.9.
 * @param requestTimeout Timeout of an acquire, a release or a read.
 * @param sessionTtl How long the store keeps an idle session that holds no lease.
 * @param closeTimeout How long closing waits for the store to confirm the releases.
 * @param callsMax Number of pending commands above which acquires are rejected.
 * @param electionTimeoutMin Lower bound of the Raft election timeout.
 * @param electionTimeoutMax Upper bound of the Raft election timeout. Defaults to twice the lower
 *     bound, and to at least 1s.
 * @param readTimeout How long a read waits for the local replica to catch up.
 * @param storeCloseTimeout How long a closing leader waits to transfer its leadership.
 * @param snapshotLogBytes Growth of the Raft log, in bytes, that triggers a snapshot.
 * @param allowUnsupportedRatis Whether to start with an unsupported version of Apache Ratis.
 * @param discovery Whether a remote client also uses members that leasehold.connect does not list.
 * @param metersByLease Whether to tag meters with the lease name. Use only with few names.
 * @param locks Locks for Spring Integration and ShedLock.
 */
@ConfigurationProperties("leasehold")
record LeaseholdProperties(
    @Nullable String cluster,
    @Nullable String id,
    @Nullable String dir,
    @Nullable String bindHost,
    @Nullable Integer bindPort,
    @DefaultValue("false") boolean insecureNetwork,
    @DefaultValue Tls tls,
    @DefaultValue("false") boolean listener,
    @DefaultValue("0.2") double margin,
    @DefaultValue("5s") String requestTimeout,
    @DefaultValue("30s") String sessionTtl,
    @DefaultValue("2s") String closeTimeout,
    @DefaultValue("100000") int callsMax,
    @DefaultValue("500ms") String electionTimeoutMin,
    @Nullable String electionTimeoutMax,
    @DefaultValue("5s") String readTimeout,
    @DefaultValue("1s") String storeCloseTimeout,
    @DefaultValue("16777216") long snapshotLogBytes,
    @DefaultValue("false") boolean allowUnsupportedRatis,
    @DefaultValue("true") boolean discovery,
    @DefaultValue("false") boolean metersByLease,
    @DefaultValue Locks locks) {

  private static final Duration LOCK_TTL = Duration.ofSeconds(10);

  /**
   * TLS is on if any of these is set.
   *
   * @param key File with this node's private key, PEM or PKCS12.
   * @param certificates File with this node's certificate chain. Defaults to the key's file.
   * @param trusted File with the trusted CA certificates.
   * @param password Password of the key.
   * @param passwordFile File with the password of the key.
   * @param trustedPassword Password of the trust store.
   * @param trustedPasswordFile File with the password of the trust store.
   * @param identity Mapping from member ids to certificate names, such as dns:{id}.shop.example.
   */
  record Tls(
      @Nullable String key,
      @Nullable String certificates,
      @Nullable String trusted,
      @Nullable String password,
      @Nullable String passwordFile,
      @Nullable String trustedPassword,
      @Nullable String trustedPasswordFile,
      @Nullable String identity) {

    boolean isSet() {
      return Stream.of(
              key,
              certificates,
              trusted,
              password,
              passwordFile,
              trustedPassword,
              trustedPasswordFile,
              identity)
          .anyMatch(Objects::nonNull);
    }

    /**
     * @param otherCertificates the chain to use if {@code certificates} is unset
     */
    TlsFiles files(Optional<Path> otherCertificates) {
      Path keyFile = file("tls.key", key, "the file with the node's private key");
      TlsFiles files =
          new TlsFiles(
              keyFile,
              file("tls.certificates", certificates).or(() -> otherCertificates).orElse(keyFile),
              file("tls.trusted", trusted, "the file with the trusted CA certificates"));
      files = secret("tls.password", password, passwordFile).map(files::withPassword).orElse(files);
      files =
          secret("tls.trusted-password", trustedPassword, trustedPasswordFile)
              .map(files::withTrustedPassword)
              .orElse(files);
      return parsedIdentity().map(files::withIdentity).orElse(files);
    }

    Optional<TlsIdentity> parsedIdentity() {
      return checked("leasehold.tls.identity", () -> text(identity).map(TlsIdentity::parse));
    }

    private static Path file(String name, @Nullable String location, String meaning) {
      return TlsLocations.resolve(name, requiredVerbatim(name, location, meaning));
    }

    private static Optional<Path> file(String name, @Nullable String location) {
      return verbatim(location).map(set -> TlsLocations.resolve(name, set));
    }

    private static Optional<TlsPassword> secret(
        String name, @Nullable String value, @Nullable String file) {
      requireOnePassword(name, value, file);
      return verbatim(value)
          .map(TlsPassword::of)
          .or(() -> file(name + "-file", file).map(TlsPassword::fromFile));
    }

    static void requireOnePassword(String name, @Nullable String value, @Nullable String file) {
      if (text(value).isPresent() && text(file).isPresent()) {
        throw new LeaseholdPropertyException(
            "Both leasehold.%s and leasehold.%s-file are set; remove one".formatted(name, name),
            null);
      }
    }

    /** Omits the passwords. */
    @Override
    public String toString() {
      return "Tls[key=%s, certificates=%s, trusted=%s]".formatted(key, certificates, trusted);
    }
  }

  /**
   * Settings of the leases behind locks.
   *
   * @param prefix Prefix of the lease names of the lock registry.
   * @param owner Owner shown for registry and ShedLock locks. Defaults to the node's id.
   * @param ttl How long a registry lock outlives its holder.
   */
  record Locks(
      @DefaultValue("locks/") String prefix,
      @Nullable String owner,
      @DefaultValue("10s") String ttl) {}

  /**
   * @throws LeaseholdPropertyException if a property is missing or invalid
   */
  RaftLeasesConfig config(String members, LenientSecurity security) {
    String name = required("cluster", cluster, "the cluster's name, the same on all its members");
    String self = required("id", id, "which of leasehold.members this node is");
    String list =
        required("members", members, "all members, as n1=host:port,n2=host:port,n3=host:port");
    Path directory = checked("leasehold.dir", this::directory);
    List<Member> all = checked("leasehold.members", () -> Member.parseAll(list));
    // Each step adds one property, so that an error names that one.
    String first = all.get(0).id();
    checked("leasehold.members", () -> StoreConfig.of("any", first, all, directory));
    checked("leasehold.cluster", () -> StoreConfig.of(name, first, all, directory));
    RaftLeasesConfig node =
        checked("leasehold.id", () -> RaftLeasesConfig.of(name, self, all, directory));
    node = node.withStore(applyTo(node.store(), security));
    node = set(node, "margin", margin, RaftLeasesConfig::withMargin);
    node = setTime(node, "request-timeout", requestTimeout, RaftLeasesConfig::withRequestTimeout);
    node = setTime(node, "session-ttl", sessionTtl, RaftLeasesConfig::withSessionTtl);
    node = setTime(node, "close-timeout", closeTimeout, RaftLeasesConfig::withCloseTimeout);
    return set(node, "calls-max", callsMax, RaftLeasesConfig::withCallsMax);
  }

  /** Earlier releases did not trim the path, and an existing directory must stay in use. */
  private Path directory() {
    String path = requiredVerbatim("dir", dir, "this node's data directory, on a persistent disk");
    String trimmed = Padding.strip(path);
    return Path.of(path.equals(trimmed) || Files.exists(Path.of(path)) ? path : trimmed);
  }

  /**
   * @param files the client's TLS files; empty for plaintext
   * @throws LeaseholdPropertyException if a property is missing or invalid
   */
  RemoteLeasesConfig remoteConfig(String seeds, Optional<TlsFiles> files, boolean insecure) {
    String name = required("cluster", cluster, "the name of the cluster at leasehold.connect");
    checked("leasehold.connect", () -> RemoteLeasesConfig.of("any", seeds));
    RemoteLeasesConfig client =
        checked("leasehold.cluster", () -> RemoteLeasesConfig.of(name, seeds));
    client = set(client, "id", text(id).orElse(null), RemoteLeasesConfig::withName);
    client = set(client, "margin", margin, RemoteLeasesConfig::withMargin);
    client =
        setTime(client, "request-timeout", requestTimeout, RemoteLeasesConfig::withRequestTimeout);
    client = setTime(client, "session-ttl", sessionTtl, RemoteLeasesConfig::withSessionTtl);
    client = setTime(client, "close-timeout", closeTimeout, RemoteLeasesConfig::withCloseTimeout);
    client = set(client, "calls-max", callsMax, RemoteLeasesConfig::withCallsMax);
    client = discovery ? client : client.withoutDiscovery();
    client = insecureNetwork || insecure ? client.withInsecureNetwork() : client;
    return files.map(client::withTls).orElse(client);
  }

  private StoreConfig applyTo(StoreConfig defaults, LenientSecurity security) {
    StoreConfig store = defaults.withAllowUnsupportedRatis(allowUnsupportedRatis);
    store =
        setTime(
            store,
            "election-timeout-min",
            electionTimeoutMin,
            (config, min) -> config.withElectionTimeout(min, ElectionTimeouts.defaultMax(min)));
    store =
        setTime(
            store,
            "election-timeout-max",
            electionTimeoutMax,
            (config, max) -> config.withElectionTimeout(config.electionTimeoutMin(), max));
    store = setTime(store, "read-timeout", readTimeout, StoreConfig::withReadTimeout);
    store = setTime(store, "store-close-timeout", storeCloseTimeout, StoreConfig::withCloseTimeout);
    store = set(store, "snapshot-log-bytes", snapshotLogBytes, StoreConfig::withSnapshotLogBytes);
    store = set(store, "bind-host", text(bindHost).orElse(null), StoreConfig::withBindHost);
    store = set(store, "bind-port", bindPort, StoreConfig::withBindPort);
    store = insecureNetwork || security.isInsecure() ? store.withInsecureNetwork() : store;
    store =
        security
            .tls(tls, false, files -> TlsCheck.ofMember(defaults, files, Instant::now))
            .map(store::withTls)
            .orElse(store);
    return listener ? store.asListener() : store;
  }

  /** Applies a property unless it is unset, and names it if the value is rejected. */
  static <C, V> C set(C config, String name, @Nullable V value, BiFunction<C, V, C> wither) {
    return value == null ? config : checked("leasehold." + name, () -> wither.apply(config, value));
  }

  private static <C> C setTime(
      C config, String name, @Nullable String value, BiFunction<C, Duration, C> wither) {
    return set(
        config,
        name,
        text(value).orElse(null),
        (C before, String time) -> wither.apply(before, parseDuration(time)));
  }

  /**
   * @throws LeaseholdPropertyException if a property is invalid
   */
  LeaseSettings lockSettings() {
    checked("leasehold.locks.prefix", () -> LeaseSettings.of(locks.prefix(), "any", LOCK_TTL));
    LeaseSettings settings =
        checked(
            "leasehold.locks.owner", () -> LeaseSettings.of(locks.prefix(), lockOwner(), LOCK_TTL));
    return setTime(
        settings,
        "locks.ttl",
        locks.ttl(),
        (base, ttl) -> LeaseSettings.of(base.name(), base.owner(), ttl));
  }

  /** Falls back to a unique name that shows the host, because an id is optional for a client. */
  String lockOwner() {
    return verbatim(locks.owner())
        .or(() -> text(id))
        .orElseGet(() -> ProcessName.generate(new SecureRandom()));
  }

  /** Accepts Spring Boot's notation, in which a bare number is milliseconds, and Leasehold's. */
  static Duration parseDuration(String value) {
    try {
      return DurationStyle.detectAndParse(value);
    } catch (IllegalArgumentException notBootNotation) {
      return DurationText.parse(value);
    }
  }

  /** Returns a value without surrounding whitespace; empty if it is blank. */
  static Optional<String> text(@Nullable String value) {
    return verbatim(value).map(Padding::strip);
  }

  /** Like {@link #text}, for passwords and existing names, in which whitespace counts. */
  static Optional<String> verbatim(@Nullable String value) {
    return Optional.ofNullable(value).filter(text -> !text.isBlank());
  }

  static String required(String name, @Nullable String value, String meaning) {
    return Padding.strip(requiredVerbatim(name, value, meaning));
  }

  static String requiredVerbatim(String name, @Nullable String value, String meaning) {
    return verbatim(value)
        .orElseThrow(
            () ->
                new LeaseholdPropertyException(
                    "The property leasehold.%s must be set: %s".formatted(name, meaning), null));
  }

  @CanIgnoreReturnValue
  static <T> T checked(String name, Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw new LeaseholdPropertyException("Invalid %s: %s".formatted(name, e.getMessage()), e);
    }
  }
}
