package io.leasehold.harness.cli;

import io.leasehold.raft.Role;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options that let a node run as a remote client. A member ignores the client's. */
final class RoleOptions {

  @Option(
      names = "--role",
      required = true,
      paramLabel = "ROLE",
      description =
          "member (the default), client, or auto: a member if --id is among --members, and"
              + " otherwise a remote client.")
  private Role role = Role.MEMBER;

  @Option(
      names = "--connect",
      paramLabel = "HOST:PORT",
      description = "A client's seeds (default: the hosts of --members with --client-port).")
  private @Nullable List<String> seeds;

  @ArgGroup(exclusive = false)
  private @Nullable ClientKey clientKey;

  /** Replaces the member's key, because a member's certificate does not identify a client. */
  static final class ClientKey {

    @Option(
        names = "--tls-client-key",
        required = true,
        paramLabel = "FILE",
        description = "A client's private key (default: --tls-key).")
    private Path key;

    @Option(
        names = {"--tls-client-certificate", "--tls-client-certificates"},
        paramLabel = "FILE",
        description = "Its certificate chain (default: the key file).")
    private @Nullable Path certificate;

    @Option(
        names = "--tls-client-password-file",
        paramLabel = "FILE",
        description = "File with the password of that key.")
    private @Nullable Path passwordFile;

    @SuppressWarnings("NullAway.Init") // picocli fills the fields
    ClientKey() {}
  }

  Role role() {
    return role;
  }

  Optional<String> seeds() {
    return Optional.ofNullable(seeds).map(addresses -> String.join(",", addresses));
  }

  boolean hasClientKey() {
    return clientKey != null;
  }

  /** Returns the node's TLS files, with the client's key if there is one. */
  TlsFiles clientTls(TlsFiles node) {
    ClientKey own = clientKey;
    if (own == null) {
      return node;
    }
    return new TlsFiles(
        own.key,
        own.certificate == null ? own.key : own.certificate,
        node.trusted(),
        Optional.ofNullable(own.passwordFile).map(TlsPassword::fromFile),
        node.trustedPassword().or(node::password),
        node.identity());
  }
}
