package io.leasehold.harness.cli;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The TLS options of a node or a client. Passwords come from files, because a command line is
 * visible to other users.
 */
final class TlsOptions {
  @Spec private CommandSpec spec;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "The private key, as PEM or PKCS12. TLS files reload when they change.")
  private @Nullable Path key;

  @Option(
      names = {"--tls-certificate", "--tls-certificates"},
      paramLabel = "FILE",
      description =
          "Its certificate chain, with the alternative name URI:leasehold:CLUSTER/ID (node),"
              + " URI:leasehold-client:CLUSTER/ID (client) or a mapped one (default: the key file).")
  private @Nullable Path certificate;

  @Option(names = "--tls-trusted", paramLabel = "FILE", description = "Trusted CA certificates.")
  private @Nullable Path trusted;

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

  /** Returns each given option's value by the name of its variable. */
  Map<String, String> asVariables() {
    Map<String, String> variables = new HashMap<>();
    put(variables, "KEY", key);
    put(variables, "CERTIFICATES", certificate);
    put(variables, "TRUSTED", trusted);
    put(variables, "PASSWORD_FILE", passwordFile);
    put(variables, "TRUSTED_PASSWORD_FILE", trustedPasswordFile);
    put(variables, "IDENTITY", identity);
    return variables;
  }

  private static void put(Map<String, String> variables, String name, @Nullable Object value) {
    if (value != null) {
      variables.put("LEASEHOLD_TLS_" + name, value.toString());
    }
  }

  /** Returns the files of a node, which takes them from the options alone. */
  TlsFiles files() {
    if (key == null || trusted == null) {
      throw new ParameterException(
          spec.commandLine(),
          "Missing required argument(s): "
              + (key == null ? "--tls-key" : "--tls-trusted")
              + "=FILE");
    }
    return new TlsFiles(
        key,
        certificate == null ? key : certificate,
        trusted,
        Optional.ofNullable(passwordFile).map(TlsPassword::fromFile),
        Optional.ofNullable(trustedPasswordFile).map(TlsPassword::fromFile),
        Optional.ofNullable(identity));
  }
}
