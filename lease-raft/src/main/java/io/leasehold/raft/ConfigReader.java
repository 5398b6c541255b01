package io.leasehold.raft;

import static io.leasehold.raft.ConfigKey.ALLOW_UNSUPPORTED_RATIS;
import static io.leasehold.raft.ConfigKey.AUTO_REPLACE_AFTER;
import static io.leasehold.raft.ConfigKey.BIND_HOST;
import static io.leasehold.raft.ConfigKey.BIND_PORT;
import static io.leasehold.raft.ConfigKey.BOOTSTRAP;
import static io.leasehold.raft.ConfigKey.CALLS_MAX;
import static io.leasehold.raft.ConfigKey.CLIENT_ADMINS;
import static io.leasehold.raft.ConfigKey.CLIENT_ADVERTISED_ADDRESS;
import static io.leasehold.raft.ConfigKey.CLIENT_BIND_HOST;
import static io.leasehold.raft.ConfigKey.CLIENT_IDENTITY;
import static io.leasehold.raft.ConfigKey.CLIENT_MAX_CONNECTIONS;
import static io.leasehold.raft.ConfigKey.CLIENT_MAX_LEASES;
import static io.leasehold.raft.ConfigKey.CLIENT_MAX_SESSIONS;
import static io.leasehold.raft.ConfigKey.CLIENT_PORT;
import static io.leasehold.raft.ConfigKey.CLIENT_REVOKERS;
import static io.leasehold.raft.ConfigKey.CLOSE_TIMEOUT;
import static io.leasehold.raft.ConfigKey.CLUSTER;
import static io.leasehold.raft.ConfigKey.CONNECT;
import static io.leasehold.raft.ConfigKey.DIR;
import static io.leasehold.raft.ConfigKey.DISCOVERY;
import static io.leasehold.raft.ConfigKey.ELECTION_TIMEOUT_MAX;
import static io.leasehold.raft.ConfigKey.ELECTION_TIMEOUT_MIN;
import static io.leasehold.raft.ConfigKey.FENCING_TOKEN_FLOOR;
import static io.leasehold.raft.ConfigKey.ID;
import static io.leasehold.raft.ConfigKey.INSECURE_NETWORK;
import static io.leasehold.raft.ConfigKey.LISTENER;
import static io.leasehold.raft.ConfigKey.MARGIN;
import static io.leasehold.raft.ConfigKey.MEMBERS;
import static io.leasehold.raft.ConfigKey.READ_TIMEOUT;
import static io.leasehold.raft.ConfigKey.REQUEST_TIMEOUT;
import static io.leasehold.raft.ConfigKey.ROLE;
import static io.leasehold.raft.ConfigKey.SESSION_TTL;
import static io.leasehold.raft.ConfigKey.SNAPSHOT_LOG_BYTES;
import static io.leasehold.raft.ConfigKey.STORE_CLOSE_TIMEOUT;
import static io.leasehold.raft.ConfigKey.TLS_CERTIFICATES;
import static io.leasehold.raft.ConfigKey.TLS_CLIENT_CERTIFICATES;
import static io.leasehold.raft.ConfigKey.TLS_CLIENT_KEY;
import static io.leasehold.raft.ConfigKey.TLS_CLIENT_PASSWORD;
import static io.leasehold.raft.ConfigKey.TLS_CLIENT_PASSWORD_FILE;
import static io.leasehold.raft.ConfigKey.TLS_IDENTITY;
import static io.leasehold.raft.ConfigKey.TLS_KEY;
import static io.leasehold.raft.ConfigKey.TLS_PASSWORD;
import static io.leasehold.raft.ConfigKey.TLS_PASSWORD_FILE;
import static io.leasehold.raft.ConfigKey.TLS_TRUSTED;
import static io.leasehold.raft.ConfigKey.TLS_TRUSTED_PASSWORD;
import static io.leasehold.raft.ConfigKey.TLS_TRUSTED_PASSWORD_FILE;

import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.ClientPortConfig;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.StoreOptions;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads groups of settings from text, for the config classes to assemble. Defaults and limits stay
 * with the types that hold the settings.
 */
final class ConfigReader {

  private final ConfigValues values;

  ConfigReader(ConfigValues values) {
    this.values = values;
  }

  /** Returns the choice that the role makes; empty if no role is set. */
  Optional<RoleChoice> readRole() {
    return values.get(ROLE, Role::parse).map(this::choice);
  }

  private RoleChoice choice(Role role) {
    if (role != Role.AUTO) {
      return RoleChoice.fixed(role);
    }
    values.checkKeys(List.of(CLUSTER, ID, MEMBERS));
    return new RoleChoice(role, values.get(ID, text -> text).orElseThrow(), members());
  }

  /** Checks the keys of a member, and reads its replica's settings. */
  StoreConfig readStore() {
    if (!values.has(ROLE)) {
      reject(key -> key == CONNECT || key == DISCOVERY, "a node", "RemoteLeasesConfig");
    }
    rejectRole(Role.CLIENT, "MemberConfig");
    List<ConfigKey> required = new ArrayList<>(List.of(CLUSTER, ID, MEMBERS, DIR));
    if (hasAny(ConfigKey::isClientPort) || hasRole(Role.AUTO)) {
      required.add(CLIENT_PORT);
    }
    checkKeys(required, TLS_KEY);
    StoreConfig config = replica(defaults());
    config = values.has(CLIENT_PORT) ? config.withClientPort(clientPort()) : config;
    return hasAny(ConfigKey::isTls) ? config.withTls(ownTls()) : config;
  }

  StoreOptions readOptions() {
    StoreOptions options = StoreOptions.DEFAULT;
    options = set(options, BOOTSTRAP, ConfigReader::flag, StoreOptions::withBootstrap);
    options =
        set(
            options,
            FENCING_TOKEN_FLOOR,
            number(Long::valueOf),
            StoreOptions::withFencingTokenFloor);
    options = set(options, CLIENT_ADMINS, ConfigReader::names, StoreOptions::withClientAdmins);
    return set(
        options, AUTO_REPLACE_AFTER, DurationText::parse, StoreOptions::withAutoReplaceAfter);
  }

  ClientSettings readClient() {
    ClientSettings defaults = ClientLimits.DEFAULTS;
    return new ClientSettings(
        values
            .get(MARGIN, number(Double::valueOf).andThen(ClientLimits::margin))
            .orElse(defaults.margin()),
        duration(REQUEST_TIMEOUT, ClientLimits::requestTimeout).orElse(defaults.requestTimeout()),
        duration(SESSION_TTL, ClientLimits::sessionTtl).orElse(defaults.sessionTtl()),
        duration(CLOSE_TIMEOUT, ClientLimits::closeTimeout).orElse(defaults.closeTimeout()),
        values
            .get(CALLS_MAX, number(Integer::valueOf).andThen(ClientLimits::callsMax))
            .orElse(defaults.callsMax()));
  }

  private Optional<Duration> duration(ConfigKey key, UnaryOperator<Duration> check) {
    return values.get(key, text -> check.apply(DurationText.parse(text)));
  }

  /** Checks the keys of a remote client, and passes its cluster and seeds to a factory. */
  <C> C readRemote(BiFunction<String, String, C> factory) {
    if (!values.has(ROLE)) {
      reject(key -> !key.appliesToRemoteClient(), "a remote client", "MemberConfig");
    }
    rejectRole(Role.MEMBER, "RemoteLeasesConfig");
    boolean seedsFromMembers = values.has(MEMBERS) && !values.has(CONNECT);
    ConfigKey seedKey = seedsFromMembers ? CLIENT_PORT : CONNECT;
    checkKeys(List.of(CLUSTER, seedKey), hasAny(ConfigKey::isClientKey) ? TLS_CLIENT_KEY : TLS_KEY);
    String cluster = values.get(CLUSTER, text -> text).orElseThrow();
    String seeds =
        seedsFromMembers
            ? RoleChoice.seeds(
                members(), values.get(CLIENT_PORT, number(Integer::valueOf)).orElseThrow())
            : values.get(CONNECT, text -> text).orElseThrow();
    return values.naming(List.of(CLUSTER, seedKey), () -> factory.apply(cluster, seeds));
  }

  Optional<String> readName(UnaryOperator<String> check) {
    return values.get(ID, check);
  }

  boolean readDiscovery() {
    return values.get(DISCOVERY, ConfigReader::flag).orElse(true);
  }

  Optional<TlsFiles> readRemoteTls() {
    return hasAny(ConfigKey::isTls)
        ? Optional.of(hasAny(ConfigKey::isClientKey) ? clientTls() : ownTls())
        : Optional.empty();
  }

  private boolean hasAny(Predicate<ConfigKey> group) {
    return Stream.of(ConfigKey.values()).filter(group).anyMatch(values::has);
  }

  private void checkKeys(List<ConfigKey> always, ConfigKey tlsKey) {
    List<ConfigKey> required = new ArrayList<>(always);
    if (hasAny(ConfigKey::isTls)) {
      required.addAll(List.of(tlsKey, TLS_TRUSTED));
    }
    if (hasAny(ConfigKey::isClientKey)) {
      required.add(ROLE);
    }
    values.checkKeys(required);
  }

  private boolean hasRole(Role role) {
    return values.get(ROLE, Role::parse).equals(Optional.of(role));
  }

  private void rejectRole(Role role, String reader) {
    if (hasRole(role)) {
      throw new IllegalArgumentException(
          "%s is %s, which contradicts %s; change the role, or use Leasehold.start"
              .formatted(values.name(ROLE), role, reader));
    }
  }

  private List<Member> members() {
    return values.get(MEMBERS, Member::parseAll).orElseThrow();
  }

  void reject(Predicate<ConfigKey> group, String role, String alternative) {
    List<String> names =
        Stream.of(ConfigKey.values()).filter(group).filter(values::has).map(values::name).toList();
    if (!names.isEmpty()) {
      throw new IllegalArgumentException(
          "settings that do not apply to %s: %s; remove them, or use %s"
              .formatted(role, String.join(", ", names), alternative));
    }
  }

  private ClientPortConfig clientPort() {
    Function<String, Integer> integer = number(Integer::valueOf);
    ClientPortConfig port =
        values.get(CLIENT_PORT, integer.andThen(ClientPortConfig::of)).orElseThrow();
    port = set(port, CLIENT_BIND_HOST, text -> text, ClientPortConfig::withBindHost);
    port =
        set(port, CLIENT_ADVERTISED_ADDRESS, text -> text, ClientPortConfig::withAdvertisedAddress);
    port = set(port, CLIENT_IDENTITY, TlsIdentity::parse, ClientPortConfig::withIdentity);
    port = set(port, CLIENT_REVOKERS, ConfigReader::names, ClientPortConfig::withRevokers);
    port = set(port, CLIENT_MAX_CONNECTIONS, integer, ClientPortConfig::withMaxConnections);
    port = set(port, CLIENT_MAX_SESSIONS, integer, ClientPortConfig::withMaxSessionsPerClient);
    return set(port, CLIENT_MAX_LEASES, integer, ClientPortConfig::withMaxLeasesPerClient);
  }

  private static Set<String> names(String list) {
    return Stream.of(list.split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toSet());
  }

  private StoreConfig defaults() {
    String cluster = values.get(CLUSTER, text -> text).orElseThrow();
    String id = values.get(ID, text -> text).orElseThrow();
    List<Member> members = members();
    Path dir = values.get(DIR, Path::of).orElseThrow();
    return values.naming(
        List.of(CLUSTER, ID, MEMBERS), () -> StoreConfig.of(cluster, id, members, dir));
  }

  private StoreConfig replica(StoreConfig defaults) {
    Duration min =
        values.get(ELECTION_TIMEOUT_MIN, DurationText::parse).orElse(defaults.electionTimeoutMin());
    Duration max =
        values
            .get(ELECTION_TIMEOUT_MAX, DurationText::parse)
            .orElse(ElectionTimeouts.defaultMax(min));
    StoreConfig config =
        values.naming(
            List.of(ELECTION_TIMEOUT_MIN, ELECTION_TIMEOUT_MAX),
            () -> defaults.withElectionTimeout(min, max));
    config = set(config, BIND_HOST, text -> text, StoreConfig::withBindHost);
    config = set(config, BIND_PORT, number(Integer::valueOf), StoreConfig::withBindPort);
    config = set(config, READ_TIMEOUT, DurationText::parse, StoreConfig::withReadTimeout);
    config = set(config, STORE_CLOSE_TIMEOUT, DurationText::parse, StoreConfig::withCloseTimeout);
    config =
        set(config, SNAPSHOT_LOG_BYTES, number(Long::valueOf), StoreConfig::withSnapshotLogBytes);
    config = isOn(INSECURE_NETWORK) ? config.withInsecureNetwork() : config;
    config = isOn(LISTENER) ? config.asListener() : config;
    return config.withAllowUnsupportedRatis(isOn(ALLOW_UNSUPPORTED_RATIS));
  }

  private TlsFiles ownTls() {
    return tls(TLS_KEY, TLS_CERTIFICATES, password(TLS_PASSWORD, TLS_PASSWORD_FILE));
  }

  private TlsFiles clientTls() {
    return tls(
        TLS_CLIENT_KEY,
        TLS_CLIENT_CERTIFICATES,
        password(TLS_CLIENT_PASSWORD, TLS_CLIENT_PASSWORD_FILE));
  }

  private TlsFiles tls(ConfigKey key, ConfigKey certificates, Optional<TlsPassword> password) {
    Path keyFile = values.get(key, Path::of).orElseThrow();
    return new TlsFiles(
        keyFile,
        values.get(certificates, Path::of).orElse(keyFile),
        values.get(TLS_TRUSTED, Path::of).orElseThrow(),
        password,
        password(TLS_TRUSTED_PASSWORD, TLS_TRUSTED_PASSWORD_FILE),
        values.get(TLS_IDENTITY, TlsIdentity::parse));
  }

  private Optional<TlsPassword> password(ConfigKey literal, ConfigKey file) {
    if (values.has(literal) && values.has(file)) {
      throw new IllegalArgumentException(
          "both %s and %s are set; keep one".formatted(values.name(literal), values.name(file)));
    }
    return values
        .verbatim(literal)
        .map(TlsPassword::of)
        .or(() -> values.get(file, Path::of).map(TlsPassword::fromFile));
  }

  private <C, V> C set(
      C config, ConfigKey key, Function<String, V> parser, BiFunction<C, V, C> wither) {
    return values.get(key, text -> wither.apply(config, parser.apply(text))).orElse(config);
  }

  boolean isOn(ConfigKey key) {
    return values.get(key, ConfigReader::flag).orElse(false);
  }

  private static boolean flag(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw new IllegalArgumentException("must be true or false: " + Quoted.text(text));
    };
  }

  private static <N> Function<String, N> number(Function<String, N> parser) {
    return text -> {
      try {
        return parser.apply(text);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(
            "must be a number in range, without a unit or commas: " + Quoted.text(text), e);
      }
    };
  }
}
