package io.leasehold.harness.cli;

import io.leasehold.harness.HostPort;
import io.leasehold.harness.client.Digests;
import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.DigestView;
import io.leasehold.harness.wire.Wire;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Shows whether replicas are the same after the same log entry. */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description = {
      "Compare the replicas' digests at the same log index.",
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

  @Option(
      names = "--http",
      required = true,
      split = ",",
      paramLabel = "HOST:PORT",
      description = "HTTP addresses of running nodes, separated by commas.")
  private List<HostPort> http;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  CompareCommand() {}

  @Override
  public Integer call() {
    if (http.size() < 2) {
      throw new ParameterException(spec.commandLine(), "--http must name at least two nodes");
    }
    List<DigestView> digests =
        Digests.afterTheSameEntry(http.stream().map(NodeClient::of).toList())
            .orElseThrow(
                () ->
                    new CommandFailedException(
                        "the log is advancing too fast to compare the nodes at one index; retry"));
    boolean same = Digests.areSame(digests);
    PrintWriter out = spec.commandLine().getOut();
    if (json.isWanted()) {
      digests.forEach(digest -> out.println(Wire.text(digest)));
    } else {
      Table table = new Table("NODE", "INDEX", "LAST TOKEN", "SHA-256");
      digests.forEach(
          each ->
              table.add(
                  each.node(),
                  Long.toString(each.index()),
                  Long.toString(each.lastToken()),
                  each.sha256()));
      Ink ink = Ink.of(spec.commandLine());
      out.print(table.text(ink));
      out.println(
          same
              ? ink.paint(Style.fg_green, "The replicas are identical.")
              : ink.paint(Style.fg_red, "The replicas differ."));
    }
    out.flush();
    return same ? 0 : 1;
  }
}
