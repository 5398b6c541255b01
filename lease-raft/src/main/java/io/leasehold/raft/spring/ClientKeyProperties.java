package io.leasehold.raft.spring;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The key that replaces a member's if {@code leasehold.role} selects a client.
 *
 * @param clientKey File with the private key for the client role. Defaults to leasehold.tls.key.
 * @param clientCertificates File with the client key's certificate chain. Defaults to the client
 *     key's file.
 * @param clientPassword Password of the client key.
 * @param clientPasswordFile File with the password of the client key.
 */
@ConfigurationProperties("leasehold.tls")
record ClientKeyProperties(
    @Nullable String clientKey,
    @Nullable String clientCertificates,
    @Nullable String clientPassword,
    @Nullable String clientPasswordFile) {

  /** Returns the files for the client role. */
  LeaseholdProperties.Tls applyTo(LeaseholdProperties.Tls shared) {
    if (Stream.of(clientKey, clientCertificates, clientPassword, clientPasswordFile)
        .allMatch(value -> LeaseholdProperties.text(value).isEmpty())) {
      return shared;
    }
    LeaseholdProperties.Tls.requireOnePassword(
        "tls.client-password", clientPassword, clientPasswordFile);
    return new LeaseholdProperties.Tls(
        LeaseholdProperties.requiredVerbatim(
            "tls.client-key", clientKey, "the file with the client's private key"),
        clientCertificates,
        shared.trusted(),
        clientPassword,
        clientPasswordFile,
        shared.trustedPassword(),
        shared.trustedPasswordFile(),
        shared.identity());
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "ClientKey[key=%s, certificates=%s]".formatted(clientKey, clientCertificates);
  }
}
