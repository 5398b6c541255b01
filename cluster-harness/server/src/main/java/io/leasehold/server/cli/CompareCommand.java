package io.leasehold.server.cli;

import io.leasehold.server.client.Digests;
import io.leasehold.server.wire.DigestView;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description = {
      "Compare the replicas' digests at the same log index.",
      "Compares all members, or the nodes that --http lists, separated by commas.",
      "Replicas must be identical. If one differs from the others, stop that node"
          + " and check its disk and memory."
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:The replicas are identical.",
      "1:The replicas differ or could not be compared.",
      "2:Usage error."
    })
final class CompareCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  CompareCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.openForComparison(spec)) {
      List<DigestView> digests =
          Progress.during(spec, "Computing digests", _ -> connection.digests())
              .orElseThrow(() ->
                  new CommandFailedException(
                      "the log is advancing too fast to compare the nodes at one index; retry"));
      boolean same = Digests.areSame(digests);
      json.print(spec, digests, colors -> text(digests, same, colors));
      return same ? 0 : 1;
    }
  }

  private static String text(List<DigestView> digests, boolean same, Colors colors) {
    Table table = new Table("NODE", "INDEX", "LAST TOKEN", "SHA-256");
    for (DigestView each : digests) {
      table.add(
          each.node(), Long.toString(each.index()), Long.toString(each.lastToken()), each.sha256());
    }
    return table.text(colors)
        + (same
            ? colors.line(Style.fg_green, "The replicas are identical.")
            : colors.line(Style.fg_red, "The replicas differ."));
  }
}
