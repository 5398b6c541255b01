package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The files for mutual TLS between members. They are reloaded when they change, so a certificate is
 * renewed by replacing them; established connections are not affected. Each may be PEM, DER or
 * PKCS12, and one file may be given for several components.
 *
 * <p>A certificate identifies its node by a URI subject alternative name, {@code leasehold:shop/n1}
 * for node {@code n1} of cluster {@code shop}, or through a {@link TlsIdentity}. It serves as both
 * client and server certificate.
 *
 * @param key the node's private key: RSA, EC or EdDSA
 * @param certificates the node's certificate and any intermediate certificates
 * @param trusted the trusted CA certificates; preferably a CA dedicated to this cluster
 * @param password the password of an encrypted key or key store
 * @param trustedPassword the password of the trust store, if it differs from {@code password}
 * @param identity the mapping from other subject alternative names to member ids
 */
public record TlsFiles(
    Path key,
    Path certificates,
    Path trusted,
    Optional<TlsPassword> password,
    Optional<TlsPassword> trustedPassword,
    Optional<TlsIdentity> identity) {

  /**
   * @throws IllegalArgumentException if a path is null
   */
  public TlsFiles {
    require("key", key);
    require("certificates", certificates);
    require("trusted", trusted);
    requireNonNull(password, "password");
    requireNonNull(trustedPassword, "trustedPassword");
    requireNonNull(identity, "identity");
  }

  /** Files without a password or an identity mapping. */
  public TlsFiles(Path key, Path certificates, Path trusted) {
    this(key, certificates, trusted, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** These files with a password for the key or key store. */
  public TlsFiles withPassword(TlsPassword newPassword) {
    return new TlsFiles(
        key, certificates, trusted, Optional.of(newPassword), trustedPassword, identity);
  }

  /** These files with a separate password for the trust store. */
  public TlsFiles withTrustedPassword(TlsPassword newPassword) {
    return new TlsFiles(key, certificates, trusted, password, Optional.of(newPassword), identity);
  }

  /** These files with an identity mapping, which should be the same on all members. */
  public TlsFiles withIdentity(TlsIdentity newIdentity) {
    return new TlsFiles(
        key, certificates, trusted, password, trustedPassword, Optional.of(newIdentity));
  }

  private static void require(String name, @Nullable Path file) {
    if (file == null) {
      throw new IllegalArgumentException("the TLS file '" + name + "' must not be null");
    }
  }
}
