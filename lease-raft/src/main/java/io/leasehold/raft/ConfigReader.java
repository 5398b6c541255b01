package io.leasehold.raft;

import static io.leasehold.raft.ConfigKey.ALLOW_UNSUPPORTED_RATIS;
import static io.leasehold.raft.ConfigKey.BIND_HOST;
import static io.leasehold.raft.ConfigKey.BIND_PORT;
import static io.leasehold.raft.ConfigKey.CALLS_MAX;
import static io.leasehold.raft.ConfigKey.CLOSE_TIMEOUT;
import static io.leasehold.raft.ConfigKey.CLUSTER;
import static io.leasehold.raft.ConfigKey.DIR;
import static io.leasehold.raft.ConfigKey.ELECTION_TIMEOUT_MAX;
import static io.leasehold.raft.ConfigKey.ELECTION_TIMEOUT_MIN;
import static io.leasehold.raft.ConfigKey.ID;
import static io.leasehold.raft.ConfigKey.INSECURE_NETWORK;
import static io.leasehold.raft.ConfigKey.LISTENER;
import static io.leasehold.raft.ConfigKey.MARGIN;
import static io.leasehold.raft.ConfigKey.MEMBERS;
import static io.leasehold.raft.ConfigKey.READ_TIMEOUT;
import static io.leasehold.raft.ConfigKey.REQUEST_TIMEOUT;
import static io.leasehold.raft.ConfigKey.SESSION_TTL;
import static io.leasehold.raft.ConfigKey.SNAPSHOT_LOG_BYTES;
import static io.leasehold.raft.ConfigKey.STORE_CLOSE_TIMEOUT;
import static io.leasehold.raft.ConfigKey.TLS_CERTIFICATES;
import static io.leasehold.raft.ConfigKey.TLS_IDENTITY;
import static io.leasehold.raft.ConfigKey.TLS_KEY;
import static io.leasehold.raft.ConfigKey.TLS_PASSWORD;
import static io.leasehold.raft.ConfigKey.TLS_PASSWORD_FILE;
import static io.leasehold.raft.ConfigKey.TLS_TRUSTED;
import static io.leasehold.raft.ConfigKey.TLS_TRUSTED_PASSWORD;
import static io.leasehold.raft.ConfigKey.TLS_TRUSTED_PASSWORD_FILE;

import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds a {@link RaftLeasesConfig} from text. Defaults and limits stay with the config records.
 */
final class ConfigReader {

  private final ConfigValues values;

  ConfigReader(ConfigValues values) {
    this.values = values;
  }

  RaftLeasesConfig read() {
    boolean usesTls = Stream.of(ConfigKey.values()).filter(ConfigKey::isTls).anyMatch(values::has);
    values.checkKeys(
        usesTls
            ? List.of(CLUSTER, ID, MEMBERS, DIR, TLS_KEY, TLS_TRUSTED)
            : List.of(CLUSTER, ID, MEMBERS, DIR));
    RaftLeasesConfig config = defaults();
    config = config.withStore(store(config.store()));
    config = set(config, MARGIN, number(Double::valueOf), RaftLeasesConfig::withMargin);
    config =
        set(config, REQUEST_TIMEOUT, DurationText::parse, RaftLeasesConfig::withRequestTimeout);
    config = set(config, SESSION_TTL, DurationText::parse, RaftLeasesConfig::withSessionTtl);
    config = set(config, CLOSE_TIMEOUT, DurationText::parse, RaftLeasesConfig::withCloseTimeout);
    config = set(config, CALLS_MAX, number(Integer::valueOf), RaftLeasesConfig::withCallsMax);
    return usesTls ? config.withTls(tls()) : config;
  }

  private RaftLeasesConfig defaults() {
    String cluster = values.get(CLUSTER, text -> text).orElseThrow();
    String id = values.get(ID, text -> text).orElseThrow();
    List<Member> members = values.get(MEMBERS, Member::parseAll).orElseThrow();
    Path dir = values.get(DIR, Path::of).orElseThrow();
    return values.naming(
        List.of(CLUSTER, ID, MEMBERS), () -> RaftLeasesConfig.of(cluster, id, members, dir));
  }

  private StoreConfig store(StoreConfig defaults) {
    Duration min =
        values.get(ELECTION_TIMEOUT_MIN, DurationText::parse).orElse(defaults.electionTimeoutMin());
    Duration max =
        values.get(ELECTION_TIMEOUT_MAX, DurationText::parse).orElse(defaults.electionTimeoutMax());
    StoreConfig store =
        values.naming(
            List.of(ELECTION_TIMEOUT_MIN, ELECTION_TIMEOUT_MAX),
            () -> defaults.withElectionTimeout(min, max));
    store = set(store, BIND_HOST, text -> text, StoreConfig::withBindHost);
    store = set(store, BIND_PORT, number(Integer::valueOf), StoreConfig::withBindPort);
    store = set(store, READ_TIMEOUT, DurationText::parse, StoreConfig::withReadTimeout);
    store = set(store, STORE_CLOSE_TIMEOUT, DurationText::parse, StoreConfig::withCloseTimeout);
    store =
        set(store, SNAPSHOT_LOG_BYTES, number(Long::valueOf), StoreConfig::withSnapshotLogBytes);
    store = isOn(INSECURE_NETWORK) ? store.withInsecureNetwork() : store;
    store = isOn(LISTENER) ? store.asListener() : store;
    return store.withAllowUnsupportedRatis(isOn(ALLOW_UNSUPPORTED_RATIS));
  }

  private TlsFiles tls() {
    Path key = values.get(TLS_KEY, Path::of).orElseThrow();
    return new TlsFiles(
        key,
        values.get(TLS_CERTIFICATES, Path::of).orElse(key),
        values.get(TLS_TRUSTED, Path::of).orElseThrow(),
        password(TLS_PASSWORD, TLS_PASSWORD_FILE),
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
