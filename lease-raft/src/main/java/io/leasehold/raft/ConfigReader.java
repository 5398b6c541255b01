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

import io.leasehold.store.Member;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the configuration of a node or a remote client from text. Defaults and limits stay with
 * the config classes.
 */
final class ConfigReader {

  private final ConfigValues values;

  ConfigReader(ConfigValues values) {
    this.values = values;
  }

  RaftLeasesConfig readRecord() {
    reject(ConfigKey::needsMemberConfig, "RaftLeasesConfig", "MemberConfig");
    return readMember().asRecord();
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

  MemberConfig readMember() {
    if (!values.has(ROLE)) {
      reject(key -> key == CONNECT || key == DISCOVERY, "a node", "RemoteLeasesConfig");
    }
    rejectRole(Role.CLIENT, "MemberConfig");
    List<ConfigKey> required = new ArrayList<>(List.of(CLUSTER, ID, MEMBERS, DIR));
    if (hasAny(ConfigKey::isClientPort) || hasRole(Role.AUTO)) {
      required.add(CLIENT_PORT);
    }
    checkKeys(required, TLS_KEY);
    MemberConfig config = clientPort(replica(defaults()));
    config = set(config, MARGIN, number(Double::valueOf), MemberConfig::withMargin);
    config = set(config, REQUEST_TIMEOUT, DurationText::parse, MemberConfig::withRequestTimeout);
    config = set(config, SESSION_TTL, DurationText::parse, MemberConfig::withSessionTtl);
    config = set(config, CLOSE_TIMEOUT, DurationText::parse, MemberConfig::withCloseTimeout);
    config = set(config, CALLS_MAX, number(Integer::valueOf), MemberConfig::withCallsMax);
    return hasAny(ConfigKey::isTls) ? config.withTls(ownTls()) : config;
  }

  RemoteLeasesConfig readRemote() {
    if (!values.has(ROLE)) {
      reject(key -> !key.appliesToRemoteClient(), "a remote client", "MemberConfig");
    }
    rejectRole(Role.MEMBER, "RemoteLeasesConfig");
    boolean seedsFromMembers = values.has(MEMBERS) && !values.has(CONNECT);
    ConfigKey seedKey = seedsFromMembers ? CLIENT_PORT : CONNECT;
    boolean hasClientKey = hasAny(ConfigKey::isClientKey);
    checkKeys(List.of(CLUSTER, seedKey), hasClientKey ? TLS_CLIENT_KEY : TLS_KEY);
    String cluster = values.get(CLUSTER, text -> text).orElseThrow();
    String seeds =
        seedsFromMembers
            ? RoleChoice.seeds(
                members(), values.get(CLIENT_PORT, number(Integer::valueOf)).orElseThrow())
            : values.get(CONNECT, text -> text).orElseThrow();
    RemoteLeasesConfig config =
        values.naming(List.of(CLUSTER, seedKey), () -> RemoteLeasesConfig.of(cluster, seeds));
    config = set(config, ID, text -> text, RemoteLeasesConfig::withName);
    config = set(config, MARGIN, number(Double::valueOf), RemoteLeasesConfig::withMargin);
    config =
        set(config, REQUEST_TIMEOUT, DurationText::parse, RemoteLeasesConfig::withRequestTimeout);
    config = set(config, SESSION_TTL, DurationText::parse, RemoteLeasesConfig::withSessionTtl);
    config = set(config, CLOSE_TIMEOUT, DurationText::parse, RemoteLeasesConfig::withCloseTimeout);
    config = set(config, CALLS_MAX, number(Integer::valueOf), RemoteLeasesConfig::withCallsMax);
    config =
        values.get(DISCOVERY, ConfigReader::flag).orElse(true) ? config : config.withoutDiscovery();
    config = isOn(INSECURE_NETWORK) ? config.withInsecureNetwork() : config;
    return hasAny(ConfigKey::isTls)
        ? config.withTls(hasClientKey ? clientTls() : ownTls())
        : config;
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

  private void reject(Predicate<ConfigKey> group, String role, String alternative) {
    List<String> names =
        Stream.of(ConfigKey.values()).filter(group).filter(values::has).map(values::name).toList();
    if (!names.isEmpty()) {
      throw new IllegalArgumentException(
          "settings that do not apply to %s: %s; remove them, or use %s"
              .formatted(role, String.join(", ", names), alternative));
    }
  }

  private MemberConfig clientPort(MemberConfig member) {
    Function<String, Integer> integer = number(Integer::valueOf);
    MemberConfig config = set(member, CLIENT_PORT, integer, MemberConfig::withClientPort);
    config = set(config, CLIENT_BIND_HOST, text -> text, MemberConfig::withClientBindHost);
    config =
        set(
            config,
            CLIENT_ADVERTISED_ADDRESS,
            text -> text,
            MemberConfig::withClientAdvertisedAddress);
    config = set(config, CLIENT_IDENTITY, TlsIdentity::parse, MemberConfig::withClientIdentity);
    config = set(config, CLIENT_REVOKERS, ConfigReader::names, MemberConfig::withClientRevokers);
    config = set(config, CLIENT_ADMINS, ConfigReader::names, MemberConfig::withClientAdmins);
    config = set(config, CLIENT_MAX_CONNECTIONS, integer, MemberConfig::withClientMaxConnections);
    config = set(config, CLIENT_MAX_SESSIONS, integer, MemberConfig::withClientMaxSessions);
    return set(config, CLIENT_MAX_LEASES, integer, MemberConfig::withClientMaxLeases);
  }

  private static Set<String> names(String list) {
    return Stream.of(list.split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toSet());
  }

  private MemberConfig defaults() {
    String cluster = values.get(CLUSTER, text -> text).orElseThrow();
    String id = values.get(ID, text -> text).orElseThrow();
    List<Member> members = members();
    Path dir = values.get(DIR, Path::of).orElseThrow();
    return values.naming(
        List.of(CLUSTER, ID, MEMBERS), () -> MemberConfig.of(cluster, id, members, dir));
  }

  private MemberConfig replica(MemberConfig defaults) {
    Duration min =
        values.get(ELECTION_TIMEOUT_MIN, DurationText::parse).orElse(defaults.electionTimeoutMin());
    Duration max =
        values
            .get(ELECTION_TIMEOUT_MAX, DurationText::parse)
            .orElse(ElectionTimeouts.defaultMax(min));
    MemberConfig config =
        values.naming(
            List.of(ELECTION_TIMEOUT_MIN, ELECTION_TIMEOUT_MAX),
            () -> defaults.withElectionTimeout(min, max));
    config = set(config, BIND_HOST, text -> text, MemberConfig::withBindHost);
    config = set(config, BIND_PORT, number(Integer::valueOf), MemberConfig::withBindPort);
    config = set(config, READ_TIMEOUT, DurationText::parse, MemberConfig::withReadTimeout);
    config =
        set(config, STORE_CLOSE_TIMEOUT, DurationText::parse, MemberConfig::withStoreCloseTimeout);
    config =
        set(config, SNAPSHOT_LOG_BYTES, number(Long::valueOf), MemberConfig::withSnapshotLogBytes);
    config = isOn(INSECURE_NETWORK) ? config.withInsecureNetwork() : config;
    config = set(config, BOOTSTRAP, ConfigReader::flag, MemberConfig::withBootstrap);
    config =
        set(config, AUTO_REPLACE_AFTER, DurationText::parse, MemberConfig::withAutoReplaceAfter);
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

  private boolean isOn(ConfigKey key) {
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
