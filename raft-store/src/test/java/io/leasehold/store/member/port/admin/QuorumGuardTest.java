package io.leasehold.store.member.port.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.protocol.proto.AdminProtos.MemberReport;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuorumGuardTest {

  private final VirtualTime time = new VirtualTime();
  private final ClusterReport.Builder cluster = ClusterReport.newBuilder().setReportedBy("a");
  private final QuorumGuard guard =
      new QuorumGuard(() -> CompletableFuture.completedFuture(cluster.build()), time, time);

  private static List<String> names(String letters) {
    return letters.chars().mapToObj(Character::toString).toList();
  }

  /** Each letter is a voter, and "a" leads. */
  private void start(String voters, String failing) {
    for (String id : names(voters)) {
      ClusterReport.Entry.Builder entry = cluster.addMembersBuilder();
      entry.getMemberBuilder().setId(id);
      entry
          .getReportBuilder()
          .setNode(id)
          .setLeader("a")
          .getQuorumBuilder()
          .addAllVoters(names(voters))
          .addAllHealthy(names(voters));
    }
    names(failing).forEach(id -> report(id).setNoQuorum("timed out"));
  }

  private MemberReport.Builder report(String id) {
    return cluster.getMembersBuilder(id.charAt(0) - 'a').getReportBuilder();
  }

  private void findsHealthy(String id, String members) {
    report(id).getQuorumBuilder().clearHealthy().addAllHealthy(names(members));
  }

  private String rejection(CompletableFuture<?> check) {
    time.advance(Duration.ofSeconds(11));
    assertThat(check).isDone();
    return check.handle((_, failure) -> failure == null ? "" : failure.getMessage()).join();
  }

  private String rejectionOf(String voters) {
    return rejection(guard.requireQuorum(names(voters), Set.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "abc, '', ab, '', true",
    "abc, c, ab, '', true",
    "abc, c, ac, '', false",
    "abc, c, abc, c, true",
    "abc, c, abcd, d, true",
    "abc, abc, abc, c, true",
    "abcd, d, abd, '', true",
    "abcde, de, abcd, '', true",
    "abcde, de, abde, '', false",
    "ab, '', a, '', true",
    "ab, ab, a, '', true",
    "ab, ab, b, '', false",
    "a, '', ab, b, true"
  })
  void majorityOfTheResultingVotersMustAppend(
      String voters, String failing, String after, String joining, boolean allowed) {
    start(voters, failing);

    assertThat(rejection(guard.requireQuorum(names(after), Set.copyOf(names(joining)))))
        .matches(allowed ? "" : ".*not a majority.*: timed out.*");
  }

  @Test
  void warningsAndLostFilesDoNotMatter() {
    start("abc", "");
    for (String id : names("abc")) {
      report(id).setWarning("the certificate expires in 2 days");
      findsHealthy(id, id);
    }

    assertThat(rejectionOf("ab")).isEmpty();
    assertThat(guard.requireAbleToLead("b")).isCompleted();
  }

  @Test
  void closingMemberAndMemberOfAnotherClusterDoNotCount() {
    start("abc", "");
    findsHealthy("b", "ac");
    report("c").getQuorumBuilder().setGroup("other");
    findsHealthy("a", "a");

    assertThat(rejectionOf("ab")).contains("not a majority");
    assertThat(rejectionOf("ac")).contains("not a majority");
  }

  @Test
  void rejectionAdvisesRemovingOnlyMembersThatReportedTheirFailure() {
    start("abcde", "b");
    cluster.getMembersBuilder(2).setUnreachable("did not respond");

    assertThat(rejectionOf("ab")).endsWith("fix, replace or remove those members first");
    assertThat(List.of(rejectionOf("ac"), rejectionOf("abcd")))
        .allSatisfy(message ->
            assertThat(message)
                .doesNotContain("remove", "replace")
                .contains("can append now, which is not a majority", "c: did not", "retry"));
  }

  @Test
  void leaderStaysIfTheOthersReachOnlyIt() {
    start("abc", "");
    assertThat(rejectionOf("bc")).isEmpty();
    findsHealthy("b", "ab");

    assertThat(rejectionOf("bc")).contains("a still leads");
    assertThat(rejectionOf("ac")).isEmpty();
  }

  @Test
  void stalledLeaderDoesNotBecomeTheOnlyVoter() {
    start("ab", "ab");
    CompletableFuture<Void> check = guard.requireQuorum(names("a"), Set.of());
    time.advance(Duration.ofSeconds(2));
    findsHealthy("a", "b");

    assertThat(rejection(check)).contains("not a majority");
  }

  @Test
  void slowClusterCountsNeitherAStalledNorALaggingVoter() {
    start("abcd", "abcd");
    findsHealthy("c", "abd");
    findsHealthy("a", "abc");

    assertThat(rejectionOf("abc")).isEmpty();
    assertThat(rejectionOf("acd")).contains("not a majority");
  }

  @Test
  void slowButNotStalledVoterMayLeadIfOnlyTheLeaderCommitsInTime() {
    start("abc", "bc");
    findsHealthy("c", "ab");

    assertThat(rejection(guard.requireAbleToLead("b"))).isEmpty();
    assertThat(rejection(guard.requireAbleToLead("c"))).contains("cannot lead now");
  }

  @Test
  void slowLeaderWithoutItsOpenSegmentMayTransferOnlyToAnIntactMajority() {
    start("abc", "abc");
    report("a").setWarning(QuorumGuard.STOPS_IN_NEW_TERM);
    assertThat(rejection(guard.requireAbleToLead("b"))).isEmpty();

    report("c").setWarning(QuorumGuard.STOPS_IN_NEW_TERM);
    assertThat(rejection(guard.requireAbleToLead("b"))).contains("would stop [a, c]");
  }

  @Test
  void memberWithoutItsOpenSegmentMayNotLeadEvenAnIntactMajority() {
    start("abc", "");
    report("b").setWarning(QuorumGuard.STOPS_IN_NEW_TERM);

    assertThat(rejection(guard.requireAbleToLead("b"))).contains("would stop [b]");
    assertThat(rejection(guard.requireAbleToLead("c"))).isEmpty();
  }

  /** Members of different releases search each other's warnings for this text. */
  @Test
  void warningOfADeletedOpenSegmentKeepsItsReleasedText() {
    assertThat(QuorumGuard.STOPS_IN_NEW_TERM).isEqualTo(", and a leader change would stop it");
  }

  @Test
  void transferThatStopsAMemberWaitsForAStallToShow() {
    start("abc", "abc");
    report("a").setWarning(QuorumGuard.STOPS_IN_NEW_TERM);
    CompletableFuture<Void> check = guard.requireAbleToLead("b");
    time.advance(Duration.ofSeconds(2));
    findsHealthy("c", "ab");

    assertThat(rejection(check)).contains("would stop [a]");
  }

  @Test
  void changeWaitsForAnElection() {
    start("abc", "");
    names("abc").forEach(id -> report(id).clearLeader());
    assertThat(rejectionOf("ab")).contains("no leader is known");

    CompletableFuture<Void> check = guard.requireQuorum(names("ab"), Set.of());
    time.advance(Duration.ofSeconds(8));
    names("abc").forEach(id -> report(id).setLeader("b"));

    assertThat(rejection(check)).isEmpty();
  }

  @Test
  void onlyAppendingVotersSucceedALeaderThatServes() {
    start("abcd", "b");

    assertThat(guard.successors(names("bcd"))).isCompletedWithValue(names("cd"));
    assertThat(rejection(guard.requireAbleToLead("b"))).contains("b cannot lead now (timed out)");
  }

  @Test
  void anyVoterMaySucceedALeaderThatDoesNotServe() {
    start("abc", "abc");

    assertThat(guard.successors(names("bc"))).isCompletedWithValue(names("bc"));
    assertThat(guard.requireAbleToLead("b")).isCompleted();
  }
}
