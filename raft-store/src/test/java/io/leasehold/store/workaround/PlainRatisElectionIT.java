package io.leasehold.store.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis' election thread does not use the server's monitor. See {@link PlainServer}. */
final class PlainRatisElectionIT {
  private PlainServer n1;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    n1 = new PlainServer(folder);
    n1.start();
  }

  @AfterEach
  void stop() throws IOException {
    n1.close();
  }

  @Test
  void candidateRaisesItsTermWithoutTheMonitor() throws Exception {
    try (ElectionRaces races = new ElectionRaces(n1.division(), n1.three.get(1))) {
      assertThat(races.termRisesWithoutTheMonitor()).isTrue();
    }
  }

  @Test
  void winnerOfAnEarlierElectionLeadsALaterTerm() throws Exception {
    try (ElectionRaces races = new ElectionRaces(n1.division(), n1.three.get(1))) {
      assertThat(races.leadsWithoutAVote()).isTrue();
    }
  }
}
