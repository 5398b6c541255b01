package io.leasehold.store;

import java.nio.file.Path;

/** Keys and certificates written by OpenSSL and keytool; see generate.sh beside them. */
public final class TlsFixtures {

  private TlsFixtures() {}

  public static Path file(String name) {
    return Path.of(System.getProperty("basedir", "."), "src/test/resources/tls", name);
  }

  public static TlsFiles files(String key, String certificates) {
    return new TlsFiles(file(key), file(certificates), file("ca.crt"));
  }
}
