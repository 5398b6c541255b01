package io.leasehold.store.member.patches;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Defects of Ratis' elections. See {@link PlainServer}. */
final class PlainRatisElectionIT {
  @AutoClose private PlainServer n1;

  @BeforeEach
  void create(@TempDir Path folder) {
    n1 = new PlainServer(folder);
  }

  @Test
  void candidateRaisesItsTermWithoutTheMonitor() throws Exception {
    n1.start();
    try (ElectionRaces races = new ElectionRaces(n1.division(), n1.three.get(1))) {
      assertThat(races.termRisesWithoutTheMonitor()).isTrue();
    }
  }

  @Test
  void winnerOfAnEarlierElectionLeadsALaterTerm() throws Exception {
    n1.start();
    try (ElectionRaces races = new ElectionRaces(n1.division(), n1.three.get(1))) {
      assertThat(races.leadsWithoutAVote()).isTrue();
    }
  }

  @Test
  @ResourceLock(ElectionRaces.TAKES_OFFICE)
  void preVoteDeposesALeaderThatWasSlowToTakeOffice() throws Exception {
    n1.start(TimeDuration.ONE_SECOND);
    try (ElectionRaces races = new ElectionRaces(n1.division(), n1.three.get(1))) {
      var server = n1.division().getRaftServer();
      assertThat(
              races.yieldsAfterASlowStart(
                  () -> server.requestVote(races.preVote()).getServerReply().getSuccess()))
          .isTrue();
    }
  }
}
