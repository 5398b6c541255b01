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
 * <p>The files must be regular files, or links to them, of at most 1 MiB. Text may be UTF-8, or
 * UTF-16 with a byte order mark. The format is detected from the content:
 *
 * <ul>
 *   <li>A key is PEM (PKCS#8, PKCS#1 or SEC1) or DER (PKCS#8). A PEM key may be encrypted with
 *       AES-CBC or 3DES, as PKCS#8 with up to 5,000,000 iterations or in OpenSSL's {@code DEK-Info}
 *       form. OpenSSH keys and scrypt are not supported.
 *   <li>Certificates are PEM, DER or PKCS#7, without OpenSSL's trust settings.
 *   <li>A key and its certificates may share a PEM file, in any order, or a PKCS12 or JKS store
 *       with exactly one private key. The store and its key must have the same password.
 *   <li>A PKCS12 or JKS trust store supplies its trusted entries or, if it has none, the issuers in
 *       its key's chain. The JDK ignores certificates from {@code openssl pkcs12 -export -nokeys};
 *       use the PEM file or {@code keytool -importcert}.
 * </ul>
 *
 * <p>At each start and reload, a member's certificate must match the key, name this member, be
 * valid now and be accepted by the member's own trusted file. A failed reload keeps the previous
 * files, is retried every 5 s, and appears in the health after 30 s. If reading the files stalls, a
 * member keeps serving, and a client cannot open another connection.
 *
 * <p>A client keeps all its previous files if the new ones are unreadable or the key does not
 * match. It also keeps them if the new certificate is not valid now, is not a client's, or is not
 * accepted by the client's own trusted file. It skips that second check if its previous certificate
 * is no longer valid, or if the update removes a trusted CA. It checks only the dates if its
 * trusted file did not accept the previous certificate either, as when clients have a separate CA.
 *
 * <p>A client cannot detect a wrong identity or cluster name in its new certificate, and {@code
 * leasehold run} does not report a failed reload.
 *
 * <p>The warning about an expiry begins seven days before it, but only in the last quarter of a
 * certificate's lifetime, or the last eighth of a CA's. A member also warns about the certificates
 * of up to 100 client identities.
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
