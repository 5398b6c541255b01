package io.leasehold.harness.cli;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The TLS options of a node or a client. Passwords come from files, because a command line is
 * visible to other users.
 */
final class TlsOptions {

  @Option(
      names = "--tls-key",
      required = true,
      paramLabel = "FILE",
      description = "The private key, as PEM or PKCS12. TLS files reload when they change.")
  private Path key;

  @Option(
      names = "--tls-certificate",
      paramLabel = "FILE",
      description =
          "Its certificate chain, with the alternative name URI:leasehold:CLUSTER/ID (node),"
              + " URI:leasehold-client:CLUSTER/ID (client) or a mapped one (default: the key file).")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-trusted",
      required = true,
      paramLabel = "FILE",
      description = "Trusted CA certificates.")
  private Path trusted;

  @Option(
      names = "--tls-password-file",
      paramLabel = "FILE",
      description = "File with the password of an encrypted key or key store.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--tls-trusted-password-file",
      paramLabel = "FILE",
      description = "File with the password of the trust store (default: --tls-password-file).")
  private @Nullable Path trustedPasswordFile;

  @Option(
      names = "--tls-identity",
      paramLabel = "RULES",
      description =
          "Maps certificate names to members: dns:{id}.shop.example,"
              + " spiffe://example.org/shop/{id} or n1=dns:alpha.example. Must match only this"
              + " cluster's certificates.")
  private @Nullable TlsIdentity identity;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  TlsOptions() {}

  TlsFiles files() {
    return new TlsFiles(
        key,
        certificate == null ? key : certificate,
        trusted,
        Optional.ofNullable(passwordFile).map(TlsPassword::fromFile),
        Optional.ofNullable(trustedPasswordFile).map(TlsPassword::fromFile),
        Optional.ofNullable(identity));
  }
}
