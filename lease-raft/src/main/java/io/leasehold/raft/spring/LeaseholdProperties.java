package io.leasehold.raft.spring;

import static io.leasehold.raft.internal.config.Setting.DIR;
import static io.leasehold.raft.internal.config.Setting.ID;
import static io.leasehold.raft.internal.config.Setting.LOCKS_ALLOW_IN_TRANSACTION;
import static io.leasehold.raft.internal.config.Setting.LOCKS_OWNER;
import static io.leasehold.raft.internal.config.Setting.LOCKS_PREFIX;
import static io.leasehold.raft.internal.config.Setting.LOCKS_TTL;
import static io.leasehold.raft.internal.config.Setting.METERS_BY_LEASE;
import static io.leasehold.raft.internal.config.Setting.ROLE;
import static io.leasehold.raft.spring.LeaseholdPropertyException.checked;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.ProcessName;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.RoleLog;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.SettingValues;
import io.leasehold.raft.internal.config.Syntax;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.tls.TlsCheck;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/**
 * Reads the {@code leasehold.*} properties for the beans. An error is a {@link
 * LeaseholdPropertyException}.
 *
 * <p>The application's binding converters and conversion service apply to the provider's numbers,
 * booleans and durations, so a converter from String to Long permits {@code snapshot-log-bytes:
 * 8MB}. They read a duration only if it is in no standard notation. They do not apply to strict,
 * role or connect, and do not convert fencing-token-floor.
 */
final class LeaseholdProperties {

  private final SpringSource source;
  private final SettingValues values;
  private final ConfigReader reader;
  private final ObjectProvider<SslBundles> bundles;

  LeaseholdProperties(Environment environment, ConfigurableListableBeanFactory beans) {
    source = new SpringSource(environment, beans);
    values = new SettingValues(source);
    reader = new ConfigReader(values);
    bundles = beans.getBeanProvider(SslBundles.class);
    // Only SpringApplication runs the listener, which has then logged any warning.
    UnknownProperties.report(source, _ -> {});
  }

  MemberConfig member() {
    return checked(() -> {
      MemberConfig config = reader.readMemberWithoutTls();
      SpringTls tls = tls(files -> TlsCheck.ofMember(config.store(), files, Instant::now));
      return tls.files(Role.MEMBER).map(config::withTls).orElse(config);
    });
  }

  /** Fails if a protective property is given, but the application's own bean leaves it out. */
  void checkBean(MemberConfig config) {
    if (config.clientPort().isPresent() && config.clientPrefixes().isEmpty()) {
      rejectIgnored(Setting.CLIENT_PREFIXES, "withClientPrefixes");
    }
    if (config.clientQuotas().isEmpty()) {
      rejectIgnored(Setting.CLIENT_QUOTAS, "withClientQuotas");
    }
    if (config.fencingTokenFloor() == 0
        && values.get(Setting.FENCING_TOKEN_FLOOR, text -> !text.matches("0+")).orElse(false)) {
      rejectIgnored(Setting.FENCING_TOKEN_FLOOR, "withFencingTokenFloor");
    }
  }

  private void rejectIgnored(Setting setting, String method) {
    if (values.has(setting)) {
      throw new LeaseholdPropertyException(
          "the application's MemberConfig bean ignores %s; call %s on it"
              .formatted(values.describe(List.of(setting)), method),
          null);
    }
  }

  RemoteLeasesConfig client() {
    return checked(() -> {
      RemoteLeasesConfig config = reader.readClientWithoutTls();
      return tls(TlsCheck::ofClient).files(Role.CLIENT).map(config::withTls).orElse(config);
    });
  }

  private SpringTls tls(Function<TlsFiles, Optional<String>> check) {
    return new SpringTls(reader, bundles::getIfUnique, check);
  }

  /** Logs the role, and starts the provider. */
  <T> T start(Supplier<T> provider) {
    return checked(() -> {
      values.checkSyntax(ROLE::equals);
      source.choice().ifPresent(choice -> new RoleLog(choice).log(values.get(DIR, Path::of)));
      return values.explaining(provider);
    });
  }

  boolean metersByLease() {
    return get(METERS_BY_LEASE, Syntax.BOOLEAN::parse).orElse(false);
  }

  boolean allowsLocksInTransaction() {
    return get(LOCKS_ALLOW_IN_TRANSACTION, Syntax.BOOLEAN::parse).orElse(false);
  }

  LeaseSettings lockSettings() {
    Duration ttl = DurationText.parse(LOCKS_TTL.defaultText());
    String prefix =
        get(LOCKS_PREFIX, text -> LeaseSettings.of(text, "any", ttl).name())
            .orElse(LOCKS_PREFIX.defaultText());
    String owner =
        get(LOCKS_OWNER, text -> LeaseSettings.of(prefix, text, ttl).owner())
            .orElseGet(this::lockOwner);
    return withTtl(LOCKS_TTL, prefix, owner).orElseGet(() -> LeaseSettings.of(prefix, owner, ttl));
  }

  /** Returns lease settings if the property for their TTL is set. */
  Optional<LeaseSettings> withTtl(Setting ttl, String name, String owner) {
    return get(ttl, text -> LeaseSettings.of(name, owner, DurationText.parse(text)));
  }

  /** Falls back to a unique name that shows the host, because an id is optional for a client. */
  String lockOwner() {
    return get(LOCKS_OWNER, text -> text)
        .or(() -> get(ID, text -> text))
        .orElseGet(() -> ProcessName.generate(new SecureRandom()));
  }

  private <T> Optional<T> get(Setting setting, Function<String, T> parser) {
    return checked(() -> values.get(setting, parser));
  }
}
