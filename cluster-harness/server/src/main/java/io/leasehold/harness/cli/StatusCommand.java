package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeCallException;
import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.NodeView;
import io.leasehold.harness.wire.StatusView;
import io.leasehold.harness.wire.Wire;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Shows how a node is. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Show a node's health, role, leader and applied index.",
      "Exits 1 and prints the reason if the node is not serving."
    })
final class StatusCommand implements Callable<Integer> {

  private static final int SERVICE_UNAVAILABLE = 503;

  @Spec private CommandSpec spec;

  @Mixin private NodeAddress node;

  @Mixin private JsonOutput json;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  StatusCommand() {}

  @Override
  public Integer call() {
    NodeView view = look(node.client());
    PrintWriter out = spec.commandLine().getOut();
    if (json.isWanted()) {
      out.println(Wire.text(view));
    } else {
      print(out, Ink.of(spec.commandLine()), view);
    }
    out.flush();
    return view.healthy() ? 0 : 1;
  }

  private static NodeView look(NodeClient client) {
    StatusView status = NodeClient.await(client.status());
    try {
      return NodeView.serving(status, NodeClient.await(client.health()));
    } catch (NodeCallException refused) {
      if (refused.status() != SERVICE_UNAVAILABLE) {
        throw refused;
      }
      return NodeView.notServing(status, String.valueOf(refused.getMessage()));
    }
  }

  private static void print(PrintWriter out, Ink ink, NodeView view) {
    StatusView status = view.status();
    out.println(firstLine(ink, view));
    if (!view.healthy() && view.warning() != null) {
      out.println(ink.paint(Style.fg_yellow, "Warning: " + view.warning()));
    }
    line(out, ink, "role", status.role());
    line(out, ink, "leader", status.leader() == null ? "unknown" : status.leader());
    line(out, ink, "term", Long.toString(status.term()));
    line(out, ink, "applied", Long.toString(status.appliedIndex()));
    line(
        out,
        ink,
        "members",
        status.members().stream().map(StatusView.MemberView::id).collect(Collectors.joining(", ")));
  }

  private static String firstLine(Ink ink, NodeView view) {
    String node = view.status().node();
    if (!view.healthy()) {
      return ink.paint(Style.fg_red, node + " is not serving: " + view.reason());
    }
    return view.warning() == null
        ? ink.paint(Style.fg_green, node + " is serving.")
        : ink.paint(Style.fg_yellow, node + " is serving but degraded: " + view.warning());
  }

  private static void line(PrintWriter out, Ink ink, String name, String value) {
    out.println("  " + ink.paint(Style.bold, name) + " ".repeat(9 - name.length()) + value);
  }
}
