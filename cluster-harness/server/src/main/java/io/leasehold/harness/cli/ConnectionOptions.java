package io.leasehold.harness.cli;

import io.leasehold.harness.HostPort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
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
  private List<HostPort> http = new ArrayList<>();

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
    rejectOptionsOfParent(command);
    if (!http.isEmpty()) {
      if (!client.given().isEmpty()) {
        throw usage(
            command,
            "--http cannot be combined with %s; remove one or the other"
                .formatted(String.join(", ", client.given())));
      }
      Optional<Path> file =
          Optional.ofNullable(tokenFile)
              .or(() -> client.variable("LEASEHOLD_TOKEN_FILE").map(Path::of));
      return new HttpConnection(http, file.map(TokenFile::read));
    }
    if (!client.hasAddress()) {
      throw usage(
          command, "no address is given; pass --connect or --http, or set LEASEHOLD_CONNECT");
    }
    if (tokenFile != null) {
      throw usage(command, "--token-file applies only to --http; the client port uses --tls-key");
    }
    return new ClientPortConnection(client.config(command));
  }

  /**
   * In {@code members --connect A remove n1}, the subcommand would not see the address, and would
   * change the cluster that the environment names.
   */
  private void rejectOptionsOfParent(CommandSpec command) {
    CommandLine parent = command.commandLine().getParent();
    if (parent == null || !http.isEmpty()) {
      return;
    }
    for (OptionSpec option : parent.getParseResult().matchedOptions()) {
      if (!command.commandLine().getParseResult().hasMatchedOption(option.longestName())) {
        throw usage(
            command, "%s must follow '%s'; move it".formatted(option.names()[0], command.name()));
      }
    }
  }

  private static ParameterException usage(CommandSpec command, String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
