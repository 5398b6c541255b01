package io.leasehold.bench.clients.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class KafkaAssignorTest {

  private final KafkaAssignor kafka = new KafkaAssignor();

  @Test
  void firstAssignmentCountsNoMoves() {
    assertThat(kafka.moves(12, List.of(List.of("a", "b"), List.of("a", "b")))).isZero();
  }

  @Test
  void thirdWorkerJoiningMovesAThirdOfThePartitions() {
    assertThat(kafka.moves(12, List.of(List.of("a", "b"), List.of("a", "b", "c")))).isEqualTo(4);
  }

  @Test
  void leaveMovesOnlyTheDepartingWorkersPartitions() {
    assertThat(kafka.moves(12, List.of(List.of("a", "b", "c"), List.of("b", "c")))).isEqualTo(4);
  }
}
