package io.leasehold.harness.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.up.ClusterView.Claim;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AcquireTextTest {

  private static final Claim CLAIM = new Claim("printer", "a", "n1");

  private final EarlierGrants earlier =
      new EarlierGrants(List.of("n1", "n2"), List.of(held("n1", 5, 0)));
  private final AcquireText text = text(Duration.ofSeconds(30));

  @Test
  void onlyAnAcquireThatMayBeInTheQueueIsWaiting() {
    assertThat(text.isQueued(held("n2", 6, 1))).isTrue();
    assertThat(text.isQueued(held("n2", 6, 0))).isFalse();
    assertThat(text.isQueued(LeaseRow.free("printer"))).isFalse();
    assertThat(text(Duration.ZERO).isQueued(held("n2", 6, 1))).isFalse();
  }

  @Test
  void leaseFromTheDataDirectoryBelongsToAnEarlierProcess() {
    assertThat(text.refused(held("n1", 5, 0))).contains("through an earlier process of n1");
    assertThat(text.refused(held("n1", 6, 0)))
        .endsWith("another grant to a on n1 has not ended yet");
  }

  @Test
  void restartAffectsOnlyThePreviousGrantsOfItsNode() {
    earlier.onEvent(
        new EventView("granted", "x", "b", "n2", 8L, null, null, null, null, null, null));

    earlier.onStart("n2");

    assertThat(text.refused(held("n2", 8, 0))).contains("through an earlier process of n2");
    assertThat(text.refused(held("n2", 9, 0))).endsWith("a on n2 holds it");
    assertThat(text.refused(held("n1", 7, 0))).doesNotContain("earlier process");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          6 | 9000  | a on n1 holds "printer", token 6, with a TTL of 9s
          5 | 9000  | a on n1 already holds "printer", token 5, with a TTL of 9s
          5 | 60000 | a on n1 already holds "printer", token 5, with a TTL of 1m; for 9s, release it first
          6 | 60000 | a on n1 holds "printer", token 6, with a TTL of 1m; for 9s, release it first
          5 |       | a on n1 already holds "printer", token 5
          """)
  void grantSaysWhetherItIsNewAndWhichTtlApplies(long token, @Nullable Long ttl, String expected) {
    assertThat(text.granted(new AcquireAnswer(true, token, null, ttl))).isEqualTo(expected);
  }

  @Test
  void failureBlamesTheQuorumOnlyIfThereIsNone() {
    Throwable failure = new IllegalStateException("the queue is full");

    assertThat(text.failed(failure, false)).endsWith("\"printer\": the queue is full");
    assertThat(text.failed(failure, true)).contains("n1 has no quorum, which ends a wait early");
    assertThat(text(Duration.ZERO).failed(failure, true)).contains("n1 has no quorum; restore");
  }

  private AcquireText text(Duration wait) {
    return new AcquireText(CLAIM, Duration.ofSeconds(9), wait, earlier.lastToken(), earlier);
  }

  private static LeaseRow held(String node, long token, int waiters) {
    return new LeaseRow(
        "printer", new HolderView("a", node), token, 9_000L, 5_000L, waiters, false, null, null);
  }
}
