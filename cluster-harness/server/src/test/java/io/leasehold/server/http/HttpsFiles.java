package io.leasehold.server.http;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.tls.HttpsCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Test certificates for 127.0.0.1. Each PEM file also has its key. */
public final class HttpsFiles {
  public static final Path DIRECTORY = Path.of("src/test/resources/https");
  public static final Path CA = DIRECTORY.resolve("ca.crt");

  private HttpsFiles() {}

  public static HttpsCertificate certificate() throws IOException {
    Path file = DIRECTORY.resolve("first.pem");
    return new HttpsCertificate(new TlsFiles(file, file, file), () -> 0, Instant::now);
  }
}
