package io.leasehold.server.cli;

import io.leasehold.server.wire.NodeView;
import io.leasehold.server.wire.StatusView;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi.Style;

/** The status of one node. */
record NodeReport(NodeView view, OptionalInt failureTolerance) implements StatusReport {
  @Override
  public boolean serves() {
    return view.healthy();
  }

  @Override
  public List<NodeView> json() {
    return List.of(view);
  }

  @Override
  public String text(Colors colors) {
    StatusView status = view.status();
    return headline(colors)
        + new Fields(colors)
            .add("role", status.role())
            .add("leader", status.leader() == null ? "unknown" : status.leader())
            .add("term", status.term())
            .add("applied", status.appliedIndex())
            .add(
                "members",
                status.members().stream()
                    .map(StatusView.MemberView::id)
                    .collect(Collectors.joining(", ")))
            .text();
  }

  private String headline(Colors colors) {
    String node = view.status().node();
    if (!view.healthy()) {
      return colors.line(Style.fg_red, node + " is not serving: " + view.reason())
          + (view.warning() == null
              ? ""
              : colors.line(Style.fg_yellow, "Warning: " + view.warning()));
    }
    return view.warning() == null
        ? colors.line(Style.fg_green, node + " is serving.")
        : colors.line(Style.fg_yellow, node + " is serving but degraded: " + view.warning());
  }
}
