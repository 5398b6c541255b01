package io.leasehold.raft.internal.config;

import static io.leasehold.raft.internal.config.Setting.BOOTSTRAP;
import static io.leasehold.raft.internal.config.Setting.CLIENT_PORT;
import static io.leasehold.raft.internal.config.Setting.CLUSTER;
import static io.leasehold.raft.internal.config.Setting.CONNECT;
import static io.leasehold.raft.internal.config.Setting.DIR;
import static io.leasehold.raft.internal.config.Setting.ID;
import static io.leasehold.raft.internal.config.Setting.MEMBERS;
import static io.leasehold.raft.internal.config.Setting.ROLE;
import static io.leasehold.raft.internal.config.Setting.TLS_CERTIFICATES;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_CERTIFICATES;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_KEY;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_PASSWORD;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_PASSWORD_FILE;
import static io.leasehold.raft.internal.config.Setting.TLS_IDENTITY;
import static io.leasehold.raft.internal.config.Setting.TLS_KEY;
import static io.leasehold.raft.internal.config.Setting.TLS_PASSWORD;
import static io.leasehold.raft.internal.config.Setting.TLS_PASSWORD_FILE;
import static io.leasehold.raft.internal.config.Setting.TLS_TRUSTED;
import static io.leasehold.raft.internal.config.Setting.TLS_TRUSTED_PASSWORD;
import static io.leasehold.raft.internal.config.Setting.TLS_TRUSTED_PASSWORD_FILE;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.config.StoreConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds configurations from any source, and checks the rules that involve several settings. */
public record ConfigReader(SettingValues values) {

  public ConfigReader(SettingSource source) {
    this(new SettingValues(source));
  }

  /**
   * Returns the choice between member and client that {@code leasehold.role} makes; empty if no
   * role is set.
   */
  public Optional<RoleChoice> readRole() {
    if (!hasRole(Role.AUTO)) {
      return values.get(ROLE, Role::parse).map(RoleChoice::fixed);
    }
    values.require(ID, MEMBERS);
    return Optional.of(
        new RoleChoice(Role.AUTO, read(ID, text -> text), read(MEMBERS, Member::parseAll)));
  }

  public MemberConfig readMember() {
    MemberConfig config = readMemberWithoutTls();
    return readTls(Role.MEMBER).map(config::withTls).orElse(config);
  }

  public RemoteLeasesConfig readClient() {
    RemoteLeasesConfig config = readClientWithoutTls();
    return readTls(Role.CLIENT).map(config::withTls).orElse(config);
  }

  public MemberConfig readMemberWithoutTls() {
    checkRole(Role.MEMBER, Role.CLIENT);
    values.require(CLUSTER, ID, MEMBERS, DIR);
    Path dir = read(DIR, Syntax.DIRECTORY::parse);
    List<Member> members = read(MEMBERS, Member::parseAll);
    // Each step validates one more setting, so that an error names the setting that caused it.
    String first =
        read(MEMBERS, _ -> StoreConfig.of("any", members.getFirst().id(), members, dir)).nodeId();
    String cluster = read(CLUSTER, text -> StoreConfig.of(text, first, members, dir)).cluster();
    String id = read(ID, text -> text);
    MemberConfig config;
    try {
      config = read(ID, _ -> MemberConfig.of(cluster, id, members, dir));
    } catch (IllegalArgumentException unlisted) {
      throw new UnlistedIdException(unlisted, values.source());
    }
    // If a blank value counted as unset, it could permit a bootstrap, or every lease name.
    values.rejectBlank(it -> it == BOOTSTRAP || it == Setting.CLIENT_PREFIXES);
    if (hasRole(Role.AUTO) && !values.has(CLIENT_PORT)) {
      reportMissing(CLIENT_PORT, it -> it == ROLE);
    }
    for (Setting setting : values.given(it -> it.memberSetter != null)) {
      if (setting != CLIENT_PORT
          && setting.name().startsWith("CLIENT_")
          && config.clientPort().isEmpty()) {
        reportMissing(CLIENT_PORT, setting::equals);
      } else {
        config = set(config, setting, setting.memberSetter);
      }
    }
    return config;
  }

  public RemoteLeasesConfig readClientWithoutTls() {
    if (!values.has(ROLE) && values.has(MEMBERS) && values.has(CONNECT)) {
      // A member that silently became a client would weaken the quorum.
      throw new IllegalArgumentException(
          "both a member list and seeds are set: %s; keep one, or set %s"
              .formatted(values.describe(List.of(MEMBERS, CONNECT)), values.source().name(ROLE)));
    }
    checkRole(Role.CLIENT, Role.MEMBER);
    boolean derived = values.has(MEMBERS) && !values.has(CONNECT);
    values.requireFor(values.given(CONNECT::equals), CLUSTER, derived ? MEMBERS : CONNECT);
    if (derived && !values.has(CLIENT_PORT)) {
      throw new IllegalArgumentException(
          "missing required settings: %s or %s"
              .formatted(values.source().name(CLIENT_PORT), values.source().name(CONNECT)));
    }
    String cluster = read(CLUSTER, text -> ClientLimits.checkName("cluster", text));
    List<Member> members = derived ? read(MEMBERS, Member::parseAll) : List.of();
    RemoteLeasesConfig config =
        read(
            derived ? CLIENT_PORT : CONNECT,
            text ->
                RemoteLeasesConfig.of(
                    cluster, derived ? RoleChoice.seeds(members, Syntax.PORT.parse(text)) : text));
    for (Setting setting : Setting.values()) {
      config = set(config, setting, setting.clientSetter);
    }
    return set(config, ID, RemoteLeasesConfig::withName);
  }

  /**
   * Whether this instance uses the separate TLS key for the client role instead of {@code tls.key}.
   */
  public boolean usesClientKey(Role role) {
    return role == Role.CLIENT
        && values.has(ROLE)
        && !values.given(it -> it.scope() == Scope.CLIENT_KEY).isEmpty();
  }

  /** Returns the files of a member or a client; empty for plaintext. */
  public Optional<TlsFiles> readTls(Role role) {
    boolean own = usesClientKey(role);
    List<Setting> given =
        values.given(it -> it.scope() == Scope.TLS || (own && it.scope() == Scope.CLIENT_KEY));
    if (given.isEmpty()) {
      // No TLS setting may leave TLS off, even if strict is off.
      List<Setting> clientKey =
          values.given(it -> it.scope() == Scope.CLIENT_KEY || it == Setting.TLS_CLIENT_BUNDLE);
      if (!clientKey.isEmpty()) {
        values.requireFor(clientKey, TLS_KEY);
      }
      values.rejectBlank(it -> it.name().startsWith("TLS_"));
      return Optional.empty();
    }
    values.requireFor(given, own ? TLS_CLIENT_KEY : TLS_KEY, TLS_TRUSTED);
    Path key = read(own ? TLS_CLIENT_KEY : TLS_KEY, Path::of);
    return Optional.of(
        new TlsFiles(
            key,
            values.get(own ? TLS_CLIENT_CERTIFICATES : TLS_CERTIFICATES, Path::of).orElse(key),
            read(TLS_TRUSTED, Path::of),
            own
                ? password(TLS_CLIENT_PASSWORD, TLS_CLIENT_PASSWORD_FILE)
                : password(TLS_PASSWORD, TLS_PASSWORD_FILE),
            password(TLS_TRUSTED_PASSWORD, TLS_TRUSTED_PASSWORD_FILE),
            values.get(TLS_IDENTITY, TlsIdentity::parse)));
  }

  private Optional<TlsPassword> password(Setting literal, Setting file) {
    if (values.has(literal) && values.has(file)) {
      throw new IllegalArgumentException(
          "both %s and %s are set; keep one"
              .formatted(values.describe(List.of(literal)), values.describe(List.of(file))));
    }
    return values
        .get(literal, TlsPassword::of)
        .or(() -> values.get(file, Path::of).map(TlsPassword::fromFile));
  }

  private void checkRole(Role role, Role other) {
    values.rejectSecondSettings();
    if (!values.has(ROLE)) {
      reportMissing(ROLE, it -> it.scope() == Scope.CLIENT_KEY);
      values.reportUnused(
          it -> !it.appliesTo(role) && it.scope() != Scope.CLIENT_KEY,
          "settings that do not apply to a "
              + role
              + ": %s; remove them, or set "
              + values.source().name(ROLE));
    } else if (hasRole(other)) {
      throw new IllegalArgumentException(
          "%s contradicts the configuration of a %s; change it, or use Leasehold.start"
              .formatted(values.describe(List.of(ROLE)), role));
    }
    values.checkSyntax(_ -> true);
    var _ = values.get(CONNECT, Address::parseAll);
  }

  private void reportMissing(Setting missing, Predicate<Setting> dependent) {
    values.reportUnused(
        dependent,
        "missing required settings: " + values.source().name(missing) + ", needed by %s");
  }

  private boolean hasRole(Role role) {
    return values.get(ROLE, Role::parse).equals(Optional.of(role));
  }

  private <T> T read(Setting required, Function<String, T> parser) {
    return values.get(required, parser).orElseThrow();
  }

  private <C> C set(C config, Setting setting, @Nullable BiFunction<C, String, C> setter) {
    return setter == null
        ? config
        : values.get(setting, text -> setter.apply(config, text)).orElse(config);
  }
}
