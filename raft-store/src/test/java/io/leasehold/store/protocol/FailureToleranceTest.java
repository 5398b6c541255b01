package io.leasehold.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.protocol.proto.AdminProtos.MemberAddress;
import io.leasehold.store.protocol.proto.AdminProtos.MemberReport;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailureToleranceTest {

  private final ClusterReport.Builder cluster = ClusterReport.newBuilder().setReportedBy("n0");

  private void start(int voters, int listeners) {
    List<String> ids = IntStream.range(0, voters + listeners).mapToObj(i -> "n" + i).toList();
    List<MemberAddress> members =
        ids.stream()
            .map(id -> MemberAddress.newBuilder().setId(id).setAddress(id + ":1").build())
            .toList();
    for (MemberAddress member : members) {
      cluster
          .addMembersBuilder()
          .setMember(member)
          .getReportBuilder()
          .setNode(member.getId())
          .setLeader("n0")
          .addAllMembers(members)
          .addAllListeners(ids.subList(voters, ids.size()))
          .getQuorumBuilder()
          .setGroup("ours")
          .addAllVoters(ids.subList(0, voters))
          .addAllHealthy(ids);
    }
  }

  private MemberReport.Builder report(int member) {
    return cluster.getMembersBuilder(member).getReportBuilder();
  }

  private int tolerance() {
    return FailureTolerance.of(cluster.build());
  }

  @ParameterizedTest
  @CsvSource({
    "1,0,0,0", "2,0,0,0", "3,0,0,1", "3,0,1,0", "4,0,0,1", "4,0,1,0", "5,0,0,2", "5,0,1,1",
    "1,2,0,0", "3,2,0,1", "3,2,1,0"
  })
  void countsVotersBeyondAMajority(int voters, int listeners, int stopped, int expected) {
    start(voters, listeners);
    IntStream.rangeClosed(1, stopped)
        .forEach(i -> cluster.getMembersBuilder(i).setUnreachable("down"));

    assertThat(tolerance()).isEqualTo(expected);
  }

  @Test
  void votersThatRespondButDoNotServeAreNotCounted() {
    start(11, 0);
    report(1).setNoQuorum("lags");
    report(2).setWaitsFor("has an empty data directory");
    report(3).setFailure("the disk is full");
    report(4).clearLeader();

    assertThat(tolerance()).isOne();
  }

  @Test
  void anotherClusterAtAMembersAddressIsNeitherAVoterNorAQuorum() {
    start(3, 0);
    report(2).getQuorumBuilder().setGroup("theirs");
    assertThat(tolerance()).isZero();

    report(0).setNoQuorum("timeout");
    report(1).clearLeader();
    assertThat(tolerance()).isEqualTo(-1);
  }

  @Test
  void voterWithADamagedTableIsNotCountedButStillServes() {
    start(3, 0);
    report(1).setWarning("the disk is slow");
    assertThat(tolerance()).isOne();

    // The text of release 14.
    String damaged = "the table of this member is damaged (block checksum mismatch): replace it";
    report(2).setWarning(damaged);
    assertThat(tolerance()).isZero();

    report(0).setWarning(damaged);
    report(1).setWarning(damaged);
    assertThat(tolerance()).isZero();
  }

  @Test
  void memberWithoutAQuorumViewIsNotCounted() {
    start(3, 0);
    report(2).clearQuorum();

    assertThat(tolerance()).isZero();
  }

  @Test
  void partitionBetweenFollowersLowersTheToleranceButAPartitionedListenerDoesNot() {
    start(3, 1);
    report(3).getQuorumBuilder().clearHealthy();
    assertThat(tolerance()).isOne();

    report(1).getQuorumBuilder().clearHealthy().addAllHealthy(List.of("n0", "n1"));
    report(2).getQuorumBuilder().clearHealthy().addAllHealthy(List.of("n0", "n2"));
    assertThat(tolerance()).isZero();
  }

  @Test
  void jointConsensusOnAnyMemberNeedsBothMajorities() {
    start(3, 0);
    report(1).getQuorumBuilder().addAllPreviousVoters(List.of("n0", "n1"));

    assertThat(tolerance()).isZero();
  }
}
