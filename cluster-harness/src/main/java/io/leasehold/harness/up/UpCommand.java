package io.leasehold.harness.up;

import io.leasehold.server.HostPort;
import io.leasehold.server.cli.ExtraCommand;
import io.leasehold.server.http.HttpStartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code up} command. */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    description = {
      "Run a local cluster with a web page until Ctrl-C.",
      "Each node is a local process. The page shows leases and events, and has"
          + " buttons to acquire and release leases and to kill, pause and partition nodes."
    })
public final class UpCommand implements ExtraCommand {

  private static final int NODES_MAX = 9;
  private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost", "::1");

  @Spec private CommandSpec spec;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, 1 to 9 (default: 3, or the number in --dir).")
  private @Nullable Integer nodes;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Data directory, kept between runs (default: a temporary directory).")
  private @Nullable Path dir;

  @Option(
      names = "--http",
      defaultValue = "8080",
      paramLabel = "PORT",
      description = "The page's port on loopback; 0 picks a free port (default: ${DEFAULT-VALUE}).")
  private HostPort http;

  @Option(
      names = "--reports",
      paramLabel = "DIR",
      description =
          "Directory of chaos reports to link to (default: the system's temporary directory).")
  private @Nullable Path reports;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  public UpCommand() {}

  @Override
  public Integer call() {
    if (nodes != null && (nodes < 1 || nodes > NODES_MAX)) {
      throw usageError("--nodes must be 1 to " + NODES_MAX + ": " + nodes);
    }
    if (!LOOPBACK.contains(http.host())) {
      throw usageError(
          "--http must be a loopback address because the page can kill processes: " + http);
    }
    if (reports != null && !Files.isDirectory(reports)) {
      throw usageError("--reports is not a directory: " + reports);
    }
    try {
      Up.run(
          nodes == null ? OptionalInt.empty() : OptionalInt.of(nodes),
          Optional.ofNullable(dir),
          http,
          Optional.ofNullable(reports),
          spec.commandLine().getOut());
      return 0;
    } catch (HttpStartException | IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
