package io.leasehold.store.protocol;

import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.protocol.proto.AdminProtos.MemberReport;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Derives a cluster's failure tolerance from its members' reports.
 *
 * <p>A serving member has just committed and applied an entry. That shows that it is caught up,
 * that its disk works and that it has the configured data directory: a member applies only what it
 * has flushed, and rejects entries addressed to another directory.
 *
 * <p>A voter counts only if it serves, knows of no damage in its table, and every other serving
 * voter reaches it and sees no problem. That takes a response both on a new connection and on the
 * open ones that an election would use. During a membership change, the lower tolerance of the old
 * and the new voters applies.
 */
public final class FailureTolerance {

  /**
   * Part of the warning of a member that stops when a write needs a corrupt block. Other members
   * and clients look for this text, so it must not change.
   */
  public static final String DAMAGED_TABLE = "the table of this member is damaged";

  private FailureTolerance() {}

  /** Returns how many more voters can fail, or {@link QuorumView#NO_QUORUM}. */
  public static int of(ClusterReport cluster) {
    List<MemberReport> serving = serving(cluster);
    Set<String> counted = new HashSet<>(serving.stream().map(MemberReport::getNode).toList());
    for (MemberReport report : serving) {
      if (report.getWarning().contains(DAMAGED_TABLE)) {
        counted.remove(report.getNode());
      }
      QuorumView view = view(report);
      if (view.isVoter(report.getNode())) {
        // Count only members that every serving voter sees as healthy: voters that reach only the
        // leader could not elect its successor.
        counted.retainAll(view.healthy());
      }
    }
    // Take the minimum, because the members' configurations differ during a membership change.
    return serving.stream()
        .mapToInt(report -> view(report).failureTolerance(counted))
        .min()
        .orElse(QuorumView.NO_QUORUM);
  }

  /** Returns the reports of the members that have just committed and applied an entry. */
  public static List<MemberReport> serving(ClusterReport cluster) {
    return cluster.getMembersList().stream()
        .filter(ClusterReport.Entry::hasReport)
        .map(ClusterReport.Entry::getReport)
        .filter(FailureTolerance::serves)
        .filter(report -> belongsTo(cluster, report))
        .toList();
  }

  private static boolean serves(MemberReport report) {
    return report.hasQuorum()
        && report.hasLeader()
        && !report.hasNoQuorum()
        && !report.hasWaitsFor()
        && !report.hasFailure();
  }

  /**
   * Whether a report comes from the same cluster as the member that collected the reports. Compares
   * the Raft group ids, or the member lists if the collector has no group yet.
   */
  private static boolean belongsTo(ClusterReport cluster, MemberReport report) {
    for (ClusterReport.Entry entry : cluster.getMembersList()) {
      MemberReport collector = entry.getReport();
      if (collector.getNode().equals(cluster.getReportedBy()) && collector.hasQuorum()) {
        return collector.getQuorum().getGroup().equals(report.getQuorum().getGroup());
      }
    }
    return report
        .getMembersList()
        .equals(cluster.getMembersList().stream().map(ClusterReport.Entry::getMember).toList());
  }

  public static QuorumView view(MemberReport report) {

    MemberReport.Quorum quorum = report.getQuorum();
    return new QuorumView(
        quorum.getGroup(),
        Set.copyOf(quorum.getVotersList()),
        Set.copyOf(quorum.getPreviousVotersList()),
        Set.copyOf(quorum.getHealthyList()));
  }
}
