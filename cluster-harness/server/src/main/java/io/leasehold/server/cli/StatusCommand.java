package io.leasehold.server.cli;

import io.leasehold.server.wire.ToleranceView;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Show the health, role, term, applied index and release of all members, and how many more voters can fail.",
      "Needs no quorum, and exits 1 if the cluster is not serving. With --http, shows that node"
          + " and exits 1 if it is not serving."
    })
final class StatusCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @Option(
      names = "--require-tolerance",
      paramLabel = "N",
      description =
          "Exit 1 unless there is a quorum and N more voters can fail. Use 1 before a restart.")
  private @Nullable Integer required;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  StatusCommand() {}

  @Override
  public Integer call() {
    if (required != null && required < 0) {
      throw new ParameterException(
          spec.commandLine(), "--require-tolerance must be 0 or more: " + required);
    }
    try (Connection connection = target.open(spec)) {
      StatusReport report = connection.status(required != null);
      OptionalInt tolerance = report.failureTolerance();
      json.print(
          spec,
          report.json().stream().map(line -> ToleranceView.of(line, tolerance)).toList(),
          colors ->
              report.text(colors) + (tolerance.isPresent() ? describe(tolerance.getAsInt()) : ""));
      if (required != null) {
        require(required, tolerance);
      }
      return report.serves() ? 0 : 1;
    }
  }

  private static String describe(int tolerance) {
    String text =
        switch (tolerance) {
          case -1 -> "none (no quorum)";
          case 0 -> "0 (the next failure may end the quorum)";
          case 1 -> "1 voter";
          default -> tolerance + " voters";
        };
    return "Failure tolerance: " + text + "\n";
  }

  private static void require(int required, OptionalInt reported) {
    int tolerance =
        reported.orElseThrow(() ->
            new CommandFailedException(
                "the node did not report the failure tolerance; retry, ask another node, or use --connect"));
    if (tolerance < 0) {
      throw new CommandFailedException(
          "there is no quorum; check that a majority of the voters is running and reachable");
    } else if (tolerance < required) {
      throw new CommandFailedException(
          "the failure tolerance is %s, below the required %s; wait until the voters serve and reach each other, repair any that is damaged, or add voters if there are fewer than %s"
              .formatted(tolerance, required, 2L * required + 1));
    }
  }
}
