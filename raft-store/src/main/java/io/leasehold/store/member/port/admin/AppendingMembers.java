package io.leasehold.store.member.port.admin;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.member.membership.MembershipChange;
import io.leasehold.store.protocol.FailureTolerance;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.protocol.proto.AdminProtos.MemberReport;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members that can append now, by the check behind {@link FailureTolerance}. Such a member has
 * just committed and flushed an entry, and is not shutting down. Its warnings do not matter, and
 * neither does whether it could restart. Does no I/O.
 */
final class AppendingMembers {

  private final ClusterReport cluster;
  private final List<MemberReport> serving;
  private final Set<String> appending = new HashSet<>();

  AppendingMembers(ClusterReport cluster) {
    this.cluster = cluster;
    this.serving = FailureTolerance.serving(cluster);
    serving.stream()
        .filter(AppendingMembers::findsItselfHealthy)
        .forEach(report -> appending.add(report.getNode()));
  }

  private static boolean findsItselfHealthy(MemberReport report) {
    return FailureTolerance.view(report).healthy().contains(report.getNode());
  }

  boolean contains(String member) {
    return appending.contains(member);
  }

  List<String> voters() {
    return cluster.getMembersList().stream()
        .filter(entry -> !entry.getListener())
        .map(entry -> entry.getMember().getId())
        .toList();
  }

  boolean isEmpty() {
    return appending.isEmpty();
  }

  /** Whether a majority of the current voters can append. */
  boolean isServing() {
    return isMajority(appending, voters());
  }

  /**
   * Whether most voters fail the check, but neither this member nor the leader sees a stall or lag
   * in it. That takes repeated checks, because a stall shows only after a write.
   */
  boolean isMerelySlow(String member) {
    return !isServing()
        && reports()
            .anyMatch(report -> report.getNode().equals(member) && findsItselfHealthy(report))
        && leaders().anyMatch(leader -> FailureTolerance.view(leader).healthy().contains(member));
  }

  /** Whether these voters include the leader, and a majority is merely slow or joining. */
  boolean hasSlowMajority(List<String> voters, Set<String> joining) {
    return leaders()
            .map(MemberReport::getNode)
            .filter(voters::contains)
            .anyMatch(this::isMerelySlow)
        && isMajority(
            voters.stream()
                .filter(voter -> isMerelySlow(voter) || joining.contains(voter))
                .toList(),
            voters);
  }

  private Stream<MemberReport> leaders() {
    return reports()
        .filter(report -> report.hasLeader() && report.getLeader().equals(report.getNode()));
  }

  /** Returns the members whose open log segments are deleted. */
  List<String> stoppingInNewTerm() {
    return reports()
        .filter(report -> report.getWarning().contains(QuorumGuard.STOPS_IN_NEW_TERM))
        .map(MemberReport::getNode)
        .toList();
  }

  /** Returns why a new term would leave these voters without a quorum, if so. */
  Optional<String> lossInNewTerm(List<String> voters) {
    List<String> stopping = stoppingInNewTerm().stream().filter(voters::contains).toList();
    List<String> surviving =
        voters.stream()
            .filter(voter -> !stopping.contains(voter) && (contains(voter) || isMerelySlow(voter)))
            .toList();
    return stopping.isEmpty() || isMajority(surviving, voters)
        ? Optional.empty()
        : Optional.of(
            "a leader change would stop %s, whose open log segments are deleted: replace the affected members, the leader last (docs/operations.md, Deleted files)"
                .formatted(stopping));
  }

  /**
   * Returns why these voters would have no quorum, if so.
   *
   * @param joining the new ones among them. They count, because Ratis changes the membership only
   *     after they have synced the leader's log or snapshot
   */
  Optional<String> lackOfMajority(List<String> voters, Set<String> joining) {
    List<String> able =
        voters.stream().filter(voter -> contains(voter) || joining.contains(voter)).toList();
    if (isMajority(able, voters)) {
      return Optional.empty();
    } else if (reports().noneMatch(MemberReport::hasLeader)) {
      return Optional.of(MembershipChange.NO_LEADER);
    }
    List<String> failing = voters.stream().filter(voter -> !able.contains(voter)).toList();
    boolean allReported = reports().map(MemberReport::getNode).toList().containsAll(failing);
    return Optional.of(
        "only %s of the resulting voters %s confirmed that they can append now, which is not a majority (%s): %s"
            .formatted(
                able.size(),
                voters,
                failing.stream()
                    .map(voter -> voter + ": " + problemOf(voter))
                    .collect(Collectors.joining("; ")),
                allReported
                    ? "fix, replace or remove those members first"
                    : "a member that did not respond may be healthy, so check those members and the network, and retry"));
  }

  /**
   * Returns why these voters may be unable to replace a leader that is not among them, if so.
   * Appending shows only that each reaches that leader.
   */
  Optional<String> lackOfSuccessor(List<String> voters) {
    List<MemberReport> staying =
        serving.stream().filter(report -> voters.contains(report.getNode())).toList();
    Set<String> connected = new HashSet<>(appending);
    staying.forEach(report -> connected.retainAll(FailureTolerance.view(report).healthy()));
    return staying.stream()
        .map(MemberReport::getLeader)
        .filter(leader -> !voters.contains(leader) && !isMajority(connected, voters))
        .findFirst()
        .map(leader ->
            "%s still leads, and the resulting voters %s may be unable to elect a successor: check their health and the network between them, and transfer leadership first"
                .formatted(leader, voters));
  }

  /** Returns why a member cannot append. */
  String problemOf(String member) {
    return cluster.getMembersList().stream()
        .filter(entry -> entry.getMember().getId().equals(member))
        .map(entry -> entry.hasReport() ? entry.getReport().getNoQuorum() : entry.getUnreachable())
        .filter(problem -> !problem.isEmpty())
        .findFirst()
        .map(Quoted::line)
        .orElse("it is shutting down or does not serve this cluster; see its health");
  }

  private Stream<MemberReport> reports() {
    return cluster.getMembersList().stream().map(ClusterReport.Entry::getReport);
  }

  private static boolean isMajority(Collection<String> members, List<String> voters) {
    return voters.stream().filter(members::contains).count() > voters.size() / 2;
  }
}
