package io.leasehold.server.cli;

import io.leasehold.server.http.IdentityTokens;
import io.leasehold.server.node.HttpProtection;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.tls.HttpsCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that protect a node's HTTP port. */
final class HttpSecurityOptions {

  @Option(
      names = "--http-token-file",
      paramLabel = "FILE",
      description =
          "File with the bearer token that HTTP requires, except for probes and metrics."
              + " Pass it to other commands as --token-file.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--http-identities-file",
      paramLabel = "FILE",
      description =
          "File with lines of IDENTITY=TOKEN, which give HTTP callers the rights and limits of"
              + " remote clients. Reloaded when it changes.")
  private @Nullable Path identitiesFile;

  /** Not a switch, for which picocli would read an empty value as false. */
  @Option(
      names = "--http-protect-reads",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOLEAN",
      description =
          "Require the token for reads too (default: true). With =false, anyone may read"
              + " all but /backup.")
  private @Nullable String protectReads;

  @Option(
      names = "--http-tls-key",
      paramLabel = "FILE",
      description = "Serve HTTPS with this private key or key store. Reloaded when it changes.")
  private @Nullable Path key;

  @Option(
      names = {"--http-tls-certificate", "--http-tls-certificates"},
      paramLabel = "FILE",
      description = "Certificate chain for HTTPS (default: the file of --http-tls-key).")
  private @Nullable Path certificates;

  @Option(
      names = "--http-tls-password-file",
      paramLabel = "FILE",
      description = "File with the password of an encrypted --http-tls-key.")
  private @Nullable Path passwordFile;

  Optional<String> readToken() {
    return Optional.ofNullable(tokenFile).map(TokenFile::read);
  }

  /**
   * Checks the combination of options, and reads the HTTPS and identity files.
   *
   * @param hasTls whether the node has TLS on its other ports
   */
  HttpProtection readProtection(Optional<String> token, boolean hasTls) {
    if (protectReads != null && !protectReads.matches("(?i)true|false")) {
      throw new IllegalArgumentException("--http-protect-reads must be true or false");
    }
    boolean opensReads = "false".equalsIgnoreCase(protectReads);
    if (protectReads != null
        && !opensReads
        && tokenFile == null
        && identitiesFile == null
        && !hasTls) {
      throw new IllegalArgumentException(
          "--http-protect-reads needs a token; set --http-token-file");
    }
    if (opensReads && identitiesFile != null) {
      throw new IllegalArgumentException(
          "with --http-protect-reads=false, an identity could read beyond its prefixes by omitting its token; remove that option or --http-identities-file");
    }
    if (key == null && (certificates != null || passwordFile != null)) {
      throw new IllegalArgumentException("HTTPS needs a private key; set --http-tls-key");
    }
    return new HttpProtection(
        !opensReads,
        Optional.ofNullable(key).map(this::readCertificate),
        Optional.ofNullable(identitiesFile).map(file -> readIdentities(file, token)));
  }

  private static IdentityTokens readIdentities(Path file, Optional<String> token) {
    try {
      return new IdentityTokens(file, TextFile::read, token);
    } catch (IOException e) {
      throw new CommandFailedException(
          "the HTTP identities in " + file + " cannot be read: " + e.getMessage());
    }
  }

  private HttpsCertificate readCertificate(Path keyFile) {
    Path chain = certificates == null ? keyFile : certificates;
    TlsFiles files = new TlsFiles(keyFile, chain, chain);
    try {
      return new HttpsCertificate(
          passwordFile == null ? files : files.withPassword(TlsPassword.fromFile(passwordFile)),
          System::nanoTime,
          Instant::now);
    } catch (IOException e) {
      throw new CommandFailedException("cannot set up HTTPS: " + e.getMessage());
    }
  }
}
