package io.leasehold.server.cli;

import io.leasehold.server.client.NodeClient;
import io.leasehold.store.tls.HttpsCertificate;
import io.leasehold.store.tls.PlaintextCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Selects the client port or HTTP for an online command. */
final class ConnectionOptions {
  @Mixin private ClientOptions client = new ClientOptions();

  @Option(
      names = "--http",
      split = ",",
      hideParamSyntax = true,
      paramLabel = "HOST:PORT",
      description = "HTTP address of a standalone node, instead of --connect.")
  private List<HttpAddress> http = new ArrayList<>();

  @Option(
      names = "--http-tls-trusted",
      paramLabel = "FILE",
      description = "With --http, use HTTPS and trust the CA certificates in this file.")
  private @Nullable Path trusted;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "With --http, the file with the node's token (default: the path in LEASEHOLD_TOKEN_FILE).")
  private @Nullable Path tokenFile;

  Connection open(CommandSpec command) {
    if (http.size() > 1) {
      throw usage(command, "--http takes one address; use --connect for several");
    }
    return select(command);
  }

  Connection openForComparison(CommandSpec command) {
    if (http.size() == 1) {
      throw usage(command, "--http must name at least two nodes");
    }
    return select(command);
  }

  private Connection select(CommandSpec command) {
    ParentOptions.rejectIgnored(command);
    if (!http.isEmpty()) {
      if (!client.givenForClientPort().isEmpty()) {
        throw usage(
            command,
            "--http cannot be combined with %s; remove one or the other%s"
                .formatted(
                    String.join(", ", client.givenForClientPort()),
                    client.givenForClientPort().contains("--tls-trusted")
                        ? ". For HTTPS, pass the CA as --http-tls-trusted"
                        : ""));
      }
      Optional<Path> file =
          Optional.ofNullable(tokenFile)
              .or(() -> client.variable("LEASEHOLD_TOKEN_FILE").map(Path::of));
      List<NodeClient> nodes = httpClients(command);
      Optional<String> token = file.map(TokenFile::read);
      if (token.isPresent() && trusted == null) {
        requirePlaintextAllowed(command);
      }
      return new HttpConnection(nodes, token);
    }
    if (!client.hasAddress()) {
      throw usage(
          command, "no address is given; pass --connect or --http, or set LEASEHOLD_CONNECT");
    }
    if (tokenFile != null) {
      throw usage(command, "--token-file applies only to --http; the client port uses --tls-key");
    }
    if (trusted != null) {
      throw usage(
          command, "--http-tls-trusted applies only to --http; the client port uses --tls-trusted");
    }
    return new ClientPortConnection(client.config(command));
  }

  private void requirePlaintextAllowed(CommandSpec command) {
    for (HttpAddress address : http) {
      if (!client.allowsPlaintext() && !PlaintextCheck.isLoopback(address.at().host())) {
        throw usage(
            command,
            "the token would go in plaintext to %s, which is not a loopback address; pass --http-tls-trusted for HTTPS, or --insecure"
                .formatted(address.at()));
      }
    }
  }

  private List<NodeClient> httpClients(CommandSpec command) {
    List<String> schemes = http.stream().map(HttpAddress::scheme).toList();
    if (trusted == null) {
      if (schemes.contains("https")) {
        throw usage(command, "an https:// address needs the node's CA; pass --http-tls-trusted");
      }
      return http.stream().map(address -> NodeClient.of(address.at())).toList();
    }
    if (schemes.contains("http")) {
      throw usage(command, "--http-tls-trusted does not apply to http://; write https://");
    }
    try {
      SSLContext trust = HttpsCertificate.trusting(trusted);
      return http.stream().map(address -> NodeClient.ofHttps(address.at(), trust)).toList();
    } catch (IOException e) {
      throw new CommandFailedException("--http-tls-trusted: " + e.getMessage());
    }
  }

  private static ParameterException usage(CommandSpec command, String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
