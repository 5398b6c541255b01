package io.leasehold.raft;

import java.util.List;
import java.util.Optional;

/** The status of all members, as one of them collected it. Immutable. */
public final class ClusterStatus {

  private final String cluster;
  private final String reportedBy;
  private final List<MemberStatus> members;

  ClusterStatus(String cluster, String reportedBy, List<MemberStatus> members) {
    this.cluster = cluster;
    this.reportedBy = reportedBy;
    this.members = List.copyOf(members);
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

  @Override
  public String toString() {
    return "cluster " + cluster + ": " + members;
  }
}
