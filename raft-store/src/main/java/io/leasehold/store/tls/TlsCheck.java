package io.leasehold.store.tls;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.config.StoreConfig;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.Optional;

/** Decides whether a member or a client can start with a set of TLS files. Reads the files. */
public final class TlsCheck {

  private TlsCheck() {}

  /** Returns why a member would reject the files. */
  public static Optional<String> ofMember(
      StoreConfig config, TlsFiles files, InstantSource wallClock) {
    try {
      requireOwn(PemFiles.read(files), config.withTls(files), files, wallClock.instant());
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Returns why a remote client would reject the files. */
  public static Optional<String> ofClient(TlsFiles files) {
    try {
      var _ = PemFiles.read(files);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Returns a warning if a member starts with the files, but peers reject its chain's length. */
  public static Optional<String> chainWarning(TlsFiles files) {
    try {
      return HandshakeLimits.chainProblem(PemFiles.readOwn(files), files);
    } catch (IOException _) {
      return Optional.empty(); // ofMember reports it
    }
  }

  /** Checks that the certificate names this member, is valid and is signed by a trusted CA. */
  static void requireOwn(PemFiles pem, StoreConfig config, TlsFiles files, Instant now)
      throws IOException {
    X509Certificate certificate = pem.chain().getFirst();
    if (!NodeNames.in(certificate, config).contains(config.nodeId())) {
      throw new IOException(
          "the certificate in %s %s"
              .formatted(
                  CopiedFiles.describe(files.certificates()),
                  NodeNames.mismatch(certificate, config, config.nodeId())));
    }
    try {
      certificate.checkValidity(Date.from(now));
      pem.requireTrusted(files);
    } catch (CertificateException | IOException e) {
      throw new IOException(Validity.of(pem, files).problem(now).orElse(e.getMessage()), e);
    }
  }
}
