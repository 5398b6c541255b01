package io.leasehold.server.cli;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.ClusterStatus;
import io.leasehold.raft.NodeHealth;
import io.leasehold.server.wire.MemberReport;
import io.leasehold.server.wire.StatusView;
import io.leasehold.store.StoreStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi.Style;

/**
 * The member list, as one member sees it.
 *
 * @param addressed whether the user chose that member, which the table then marks as "this node"
 * @param reports what the members reported about themselves, by id; empty over HTTP
 */
record Membership(StatusView view, boolean addressed, Map<String, MemberReport> reports) {
  static Membership ofNode(StatusView view) {
    return new Membership(view, true, Map.of());
  }

  /** Prefers the leader's view, because the others learn of a change later. */
  static Membership ofCluster(ClusterStatus cluster) {
    StoreStatus view =
        cluster.members().stream()
            .flatMap(member -> member.health().stream())
            .map(NodeHealth::status)
            .max(
                Comparator.comparingLong(StoreStatus::term)
                    .thenComparing(status -> status.role() == StoreStatus.Role.LEADER)
                    .thenComparing(status -> status.node().equals(cluster.reportedBy())))
            .orElseThrow(
                () -> new LeaseUnavailableException("no member responded; check `status`"));
    return new Membership(
        StatusView.of(view),
        false,
        cluster.members().stream()
            .map(MemberReport::of)
            .collect(Collectors.toMap(MemberReport::node, report -> report)));
  }

  Membership without(String id) {
    return new Membership(view.without(id), addressed, reports);
  }

  /**
   * Returns the JSON output, which adds each member's role. The released {@code MemberView} record
   * has no field for it.
   */
  Object json() {
    return new Json(
        view, view.members().stream().map(member -> new WithRole(member, role(member))).toList());
  }

  record Json(
      @JsonUnwrapped @JsonIgnoreProperties("members") StatusView view, List<WithRole> members) {}

  record WithRole(@JsonUnwrapped StatusView.MemberView member, String role) {}

  String table(Colors colors) {
    Table table = new Table("MEMBER", "ADDRESS", "ROLE", "");
    for (StatusView.MemberView member : view.members()) {
      String role = role(member);
      table.add(
          Table.Cell.plain(Quoted.line(member.id())),
          Table.Cell.plain(Quoted.line(member.address())),
          role.equals("LEADER") ? new Table.Cell(role, Style.fg_cyan) : Table.Cell.plain(role),
          remark(member));
    }
    return table.text(colors);
  }

  /** Explains why the addressed node is missing from its own list. */
  Optional<String> footnote() {
    boolean listed = view.members().stream().anyMatch(member -> member.id().equals(view.node()));
    return listed ? Optional.empty() : Optional.of(view.node() + ": " + ownRemark());
  }

  /**
   * Returns a member's role. Without a leader, other voters are shown as VOTER, because they may be
   * followers or candidates.
   */
  private String role(StatusView.MemberView member) {
    if (member.listener()) {
      return "LISTENER";
    }
    if (member.id().equals(view.leader())) {
      return "LEADER";
    }
    if (member.id().equals(view.node())) {
      return view.role();
    }
    return view.leader() == null ? "VOTER" : "FOLLOWER";
  }

  private Table.Cell remark(StatusView.MemberView member) {
    if (addressed && member.id().equals(view.node())) {
      return new Table.Cell(ownRemark(), view.failure() == null ? Style.reset : Style.fg_red);
    }
    MemberReport report = reports.get(member.id());
    if (report != null && report.reason() != null) {
      return new Table.Cell(ClusterReport.escapeProblems(report.reason()), Style.fg_red);
    }
    return Table.Cell.plain(member.warning() == null ? "" : Quoted.line(member.warning()));
  }

  private String ownRemark() {
    if (view.failure() != null) {
      return view.failure();
    }
    if (view.waitsFor() != null) {
      return "this node is waiting: " + view.waitsFor();
    }
    return view.warning() == null ? "this node" : "this node; " + view.warning();
  }
}
