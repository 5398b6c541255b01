package io.leasehold.raft.spring;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.RaftLeasesConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import io.leasehold.text.ProcessName;
import io.leasehold.time.DurationText;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
 * @param electionTimeoutMax Upper bound of the Raft election timeout.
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
    @DefaultValue("1s") String electionTimeoutMax,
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

    private boolean isSet() {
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

    private TlsFiles files() {
      Path keyFile = Path.of(required("tls.key", key, "the file with the node's private key"));
      TlsFiles files =
          new TlsFiles(
              keyFile,
              text(certificates).map(Path::of).orElse(keyFile),
              Path.of(
                  required("tls.trusted", trusted, "the file with the trusted CA certificates")));
      files = secret("tls.password", password, passwordFile).map(files::withPassword).orElse(files);
      files =
          secret("tls.trusted-password", trustedPassword, trustedPasswordFile)
              .map(files::withTrustedPassword)
              .orElse(files);
      return checked("leasehold.tls.identity", () -> text(identity).map(TlsIdentity::parse))
          .map(files::withIdentity)
          .orElse(files);
    }

    private static Optional<TlsPassword> secret(
        String name, @Nullable String value, @Nullable String file) {
      requireOnePassword(name, value, file);
      return text(value)
          .map(TlsPassword::of)
          .or(() -> text(file).map(Path::of).map(TlsPassword::fromFile));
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
  RaftLeasesConfig config(String members) {
    String name = required("cluster", cluster, "the cluster's name, the same on all its members");
    String self = required("id", id, "which of leasehold.members this node is");
    String list =
        required("members", members, "all members, as n1=host:port,n2=host:port,n3=host:port");
    String directory = required("dir", dir, "this node's data directory, on a persistent disk");
    List<Member> all = checked("leasehold.members", () -> Member.parseAll(list));
    return checked(
        "leasehold.*", () -> applyTo(RaftLeasesConfig.of(name, self, all, Path.of(directory))));
  }

  /**
   * @throws LeaseholdPropertyException if a property is missing or invalid
   */
  RemoteLeasesConfig remoteConfig(String seeds, Tls clientTls) {
    String name = required("cluster", cluster, "the name of the cluster at leasehold.connect");
    RemoteLeasesConfig defaults =
        checked("leasehold.cluster or leasehold.connect", () -> RemoteLeasesConfig.of(name, seeds));
    return checked("leasehold.*", () -> applyTo(defaults, clientTls));
  }

  private RemoteLeasesConfig applyTo(RemoteLeasesConfig defaults, Tls clientTls) {
    RemoteLeasesConfig client =
        defaults
            .withMargin(margin)
            .withRequestTimeout(
                duration("request-timeout", requestTimeout, defaults.requestTimeout()))
            .withSessionTtl(duration("session-ttl", sessionTtl, defaults.sessionTtl()))
            .withCloseTimeout(duration("close-timeout", closeTimeout, defaults.closeTimeout()))
            .withCallsMax(callsMax);
    client = text(id).map(client::withName).orElse(client);
    client = discovery ? client : client.withoutDiscovery();
    client = insecureNetwork ? client.withInsecureNetwork() : client;
    return clientTls.isSet() ? client.withTls(clientTls.files()) : client;
  }

  private RaftLeasesConfig applyTo(RaftLeasesConfig defaults) {
    return defaults
        .withStore(applyTo(defaults.store()))
        .withMargin(margin)
        .withRequestTimeout(duration("request-timeout", requestTimeout, defaults.requestTimeout()))
        .withSessionTtl(duration("session-ttl", sessionTtl, defaults.sessionTtl()))
        .withCloseTimeout(duration("close-timeout", closeTimeout, defaults.closeTimeout()))
        .withCallsMax(callsMax);
  }

  private StoreConfig applyTo(StoreConfig defaults) {
    StoreConfig store =
        defaults
            .withElectionTimeout(
                duration("election-timeout-min", electionTimeoutMin, defaults.electionTimeoutMin()),
                duration("election-timeout-max", electionTimeoutMax, defaults.electionTimeoutMax()))
            .withReadTimeout(duration("read-timeout", readTimeout, defaults.readTimeout()))
            .withCloseTimeout(
                duration("store-close-timeout", storeCloseTimeout, defaults.closeTimeout()))
            .withSnapshotLogBytes(snapshotLogBytes)
            .withAllowUnsupportedRatis(allowUnsupportedRatis);
    store = text(bindHost).map(store::withBindHost).orElse(store);
    store = bindPort == null ? store : store.withBindPort(bindPort);
    store = insecureNetwork ? store.withInsecureNetwork() : store;
    store = tls.isSet() ? store.withTls(tls.files()) : store;
    return listener ? store.asListener() : store;
  }

  /**
   * @throws LeaseholdPropertyException if a property is invalid
   */
  LeaseSettings lockSettings() {
    Duration ttl = duration("locks.ttl", locks.ttl(), LOCK_TTL);
    return checked("leasehold.locks.*", () -> LeaseSettings.of(locks.prefix(), lockOwner(), ttl));
  }

  /** Falls back to a unique name that shows the host, because an id is optional for a client. */
  String lockOwner() {
    return text(locks.owner())
        .or(() -> text(id))
        .orElseGet(() -> ProcessName.generate(new SecureRandom()));
  }

  private static Duration duration(String name, String value, Duration ifBlank) {
    return value.isBlank() ? ifBlank : checked("leasehold." + name, () -> parseDuration(value));
  }

  /** Accepts Spring Boot's notation, in which a bare number is milliseconds, and Leasehold's. */
  static Duration parseDuration(String value) {
    try {
      return DurationStyle.detectAndParse(value);
    } catch (IllegalArgumentException notBootNotation) {
      return DurationText.parse(value);
    }
  }

  static Optional<String> text(@Nullable String value) {
    return Optional.ofNullable(value).filter(text -> !text.isBlank());
  }

  static String required(String name, @Nullable String value, String meaning) {
    return text(value)
        .orElseThrow(
            () ->
                new LeaseholdPropertyException(
                    "The property leasehold.%s must be set: %s".formatted(name, meaning), null));
  }

  static <T> T checked(String name, Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw new LeaseholdPropertyException("Invalid %s: %s".formatted(name, e.getMessage()), e);
    }
  }
}
