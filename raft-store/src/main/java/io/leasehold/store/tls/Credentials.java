package io.leasehold.store.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The key and certificates in one TLS file. Exception messages give cause and remedy, not the path.
 */
public sealed interface Credentials permits PemCredentials, KeyStoreCredentials {

  String PASSWORD_REMEDY =
      "set leasehold.tls.password-file (--tls-password-file, TlsFiles.withPassword), or trusted-password-file for a trust store";

  /** Detects the format from the content; a password of length zero means none. */
  static Credentials parse(byte[] bytes, char[] password)
      throws IOException, GeneralSecurityException {
    return KeyStoreCredentials.recognizes(bytes)
        ? KeyStoreCredentials.load(bytes, password)
        : new PemCredentials(bytes, password);
  }

  /** Returns the only private key. */
  PrivateKey key() throws IOException, GeneralSecurityException;

  /** Returns the certificates to present to peers; at least one. */
  List<X509Certificate> chain() throws IOException, GeneralSecurityException;

  /** Returns the certificates to trust; at least one. */
  List<X509Certificate> trusted() throws IOException, GeneralSecurityException;

  static IOException decryptionFailure(char[] password, Exception cause) {
    return new IOException(
        (password.length == 0
                ? "it is encrypted and no password is set"
                : "the password is wrong, or the file is corrupt")
            + "; "
            + PASSWORD_REMEDY,
        cause);
  }
}
