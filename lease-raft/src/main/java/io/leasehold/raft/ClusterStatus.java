package io.leasehold.raft;

import io.leasehold.Internal;
import java.util.List;
import java.util.Optional;

/** The status of all members, as one of them collected it. Immutable. */
public final class ClusterStatus {

  private final String cluster;
  private final String reportedBy;
  private final List<MemberStatus> members;
  private final int failureTolerance;

  /**
   * For this library only.
   *
   * @hidden
   */
  @Internal
  public ClusterStatus(
      String cluster, String reportedBy, List<MemberStatus> members, int failureTolerance) {
    this.cluster = cluster;
    this.reportedBy = reportedBy;
    this.members = List.copyOf(members);
    this.failureTolerance = failureTolerance;
  }

  /** Returns the cluster name. */
  public String cluster() {
    return cluster;
  }

  /** Returns the id of the member that collected this status. */
  public String reportedBy() {
    return reportedBy;
  }

  /** Returns the voters and listeners that the reporting member knows, ordered by id. */
  public List<MemberStatus> members() {
    return members;
  }

  /** Returns the member with this id. */
  public Optional<MemberStatus> member(String id) {
    return members.stream().filter(each -> each.member().id().equals(id)).findFirst();
  }

  /** Returns the leader that the reporting member knows. */
  public Optional<String> leader() {
    return member(reportedBy).flatMap(MemberStatus::health).flatMap(own -> own.status().leader());
  }

  /** Returns whether any member reaches a quorum, so that leases can be acquired. */
  public boolean serves() {
    return members.stream().anyMatch(each -> each.health().filter(NodeHealth::serves).isPresent());
  }

  /**
   * Returns how many more voters can fail without ending the quorum, or -1 if there is no quorum.
   *
   * <p>A voter counts only if it committed and applied an entry of this cluster for this status,
   * knows of no damage in its table, and the other serving voters reach it. Listeners never count.
   * Three healthy voters tolerate one failure, and five tolerate two.
   */
  public int failureTolerance() {
    return failureTolerance;
  }

  @Override
  public String toString() {
    return "cluster " + cluster + ": " + members;
  }
}
