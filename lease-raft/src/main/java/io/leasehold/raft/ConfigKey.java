package io.leasehold.raft;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings that properties and environment variables can give. */
enum ConfigKey {
  ROLE,
  CLUSTER,
  ID,
  MEMBERS,
  DIR,
  BIND_HOST,
  BIND_PORT,
  INSECURE_NETWORK,
  LISTENER,
  BOOTSTRAP,
  FENCING_TOKEN_FLOOR,
  AUTO_REPLACE_AFTER,
  ALLOW_UNSUPPORTED_RATIS,
  MARGIN,
  REQUEST_TIMEOUT,
  SESSION_TTL,
  CLOSE_TIMEOUT,
  CALLS_MAX,
  ELECTION_TIMEOUT_MIN,
  ELECTION_TIMEOUT_MAX,
  READ_TIMEOUT,
  SNAPSHOT_LOG_BYTES,
  STORE_CLOSE_TIMEOUT,
  TLS_KEY,
  TLS_CERTIFICATES,
  TLS_TRUSTED,
  TLS_PASSWORD,
  TLS_PASSWORD_FILE,
  TLS_TRUSTED_PASSWORD,
  TLS_TRUSTED_PASSWORD_FILE,
  TLS_IDENTITY,
  TLS_CLIENT_KEY,
  TLS_CLIENT_CERTIFICATES,
  TLS_CLIENT_PASSWORD,
  TLS_CLIENT_PASSWORD_FILE,
  CLIENT_PORT,
  CLIENT_BIND_HOST,
  CLIENT_ADVERTISED_ADDRESS,
  CLIENT_IDENTITY,
  CLIENT_REVOKERS,
  CLIENT_ADMINS,
  CLIENT_MAX_CONNECTIONS,
  CLIENT_MAX_SESSIONS,
  CLIENT_MAX_LEASES,
  CONNECT,
  DISCOVERY;

  /** Finds a key by its name without the prefix, ignoring case and separators as Spring does. */
  static Optional<ConfigKey> find(String name) {
    return Stream.of(values())
        .filter(
            key ->
                letters(key.name()).equalsIgnoreCase(letters(name))
                    || letters(key.flag()).equalsIgnoreCase(letters(name)))
        .findFirst();
  }

  /** Returns the spelling of the server's flag, which is accepted too. */
  private String flag() {
    return switch (this) {
      case INSECURE_NETWORK -> "insecure";
      case TLS_CERTIFICATES -> "tls-certificate";
      case TLS_CLIENT_CERTIFICATES -> "tls-client-certificate";
      default -> name();
    };
  }

  private static String letters(String name) {
    return name.replaceAll("[._-]", "");
  }

  boolean isTls() {
    return name().startsWith("TLS_");
  }

  /** Whether this describes the key that replaces a member's in the client role. */
  boolean isClientKey() {
    return name().startsWith("TLS_CLIENT_");
  }

  boolean isClientPort() {
    return name().startsWith("CLIENT_");
  }

  /** Whether {@link RaftLeasesConfig} cannot hold this setting of a member. */
  boolean needsMemberConfig() {
    return this == ROLE
        || isClientKey()
        || this == BOOTSTRAP
        || this == FENCING_TOKEN_FLOOR
        || this == AUTO_REPLACE_AFTER
        || this == CLIENT_ADMINS;
  }

  boolean appliesToRemoteClient() {
    return switch (this) {
      case CLUSTER,
          DISCOVERY,
          CONNECT,
          ID,
          INSECURE_NETWORK,
          MARGIN,
          REQUEST_TIMEOUT,
          SESSION_TTL,
          CLOSE_TIMEOUT,
          CALLS_MAX ->
          true;
      default -> isTls();
    };
  }

  String property() {
    return "leasehold." + name().toLowerCase(Locale.ROOT).replace("tls_", "tls.").replace('_', '-');
  }

  String variable() {
    return "LEASEHOLD_" + name();
  }
}
