package io.leasehold.raft.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.raft.ClientFixture;
import io.leasehold.raft.ManualStore.Proposal;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A batch waits briefly for callers that got their responses together, and is sent immediately if
 * no further call is expected.
 */
final class BatchLingerTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final VirtualTime time = new VirtualTime();
  private final BatchLinger linger = new BatchLinger(time);

  @Test
  void firstBatchDoesNotLinger() {
    assertThat(linger.isComplete(1)).isTrue();
  }

  @Test
  void batchAfterASingleCallDoesNotLinger() {
    onReply(1, 0);

    assertThat(linger.isComplete(1)).isTrue();
  }

  @Test
  void callsQueuedBehindASingleCallAreSentImmediately() {
    onReply(1, 2);

    assertThat(linger.isComplete(2)).isTrue();
  }

  @Test
  void responsesSpreadOverTimeCauseNoLinger() {
    linger.callerAnswered();
    time.advance(ClientFixture.PAST_LINGER);
    onReply(1, 0);
    assertThat(linger.isComplete(1)).isTrue();

    linger.callerAnswered();
    linger.callerAnswered();
    time.advance(ClientFixture.PAST_LINGER);
    onReply(0, 0);
    assertThat(linger.isComplete(1)).isTrue();
  }

  @Test
  void expectedBatchSizeIsCompletedPlusQueuedCalls() {
    onReply(2, 1);

    assertThat(linger.isComplete(2)).isFalse();
    assertThat(linger.isComplete(3)).isTrue();
  }

  @Test
  void pauseWithoutANewCallEndsTheLinger() {
    onReply(4, 0);

    assertThat(linger.isCompleteAfterPause(2)).isFalse();
    assertThat(linger.isCompleteAfterPause(3)).isFalse();
    assertThat(linger.isCompleteAfterPause(3)).isTrue();
  }

  @Test
  void lingerEndsAtItsTimeLimitEvenIfCallsKeepArriving() {
    onReply(4, 0);
    time.advance(ClientFixture.PAST_LINGER);

    assertThat(linger.isComplete(1)).isTrue();
    assertThat(linger.isCompleteAfterPause(2)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "3, 3", "500, 8"})
  void waitIsLimitedByTheLastRoundTrip(long roundTripMillis, long limitMillis) {
    long sentNanos = time.nanos();
    time.advance(Duration.ofMillis(roundTripMillis));
    linger.callerAnswered();
    linger.callerAnswered();
    linger.onReply(0, sentNanos);

    time.advance(Duration.ofMillis(limitMillis).minusNanos(1));
    assertThat(linger.isComplete(1)).isFalse();
    time.advance(Duration.ofNanos(1));
    assertThat(linger.isComplete(1)).isTrue();
  }

  @Test
  void previousAndNewHolderShareTheBatchAfterAHandOver() {
    ClientFixture fixture = new ClientFixture();
    Lease first = fixture.held();
    Lease second = fixture.lease("b");
    CompletionStage<Boolean> handedOver = second.acquire(HOUR);
    fixture.settle();
    fixture.store.holdProposals();
    CompletionStage<Void> released = first.release();
    fixture.store.next().applyAndRespond();
    fixture.result(released);
    assertThat(fixture.result(handedOver)).isTrue();

    CompletionStage<Boolean> again = first.acquire(HOUR);
    assertThat(fixture.store.arrived()).isEmpty();
    CompletionStage<Void> passedOn = second.release();

    assertThat(fixture.store.next().commands()).hasSize(2);
    assertThat(again).isNotNull();
    assertThat(passedOn).isNotNull();
  }

  @Test
  void callersThatReturnOneByOneShareABatch() {
    ClientFixture fixture = new ClientFixture();
    List<Lease> leases = acquireInOneBatch(fixture, 3);

    for (Lease lease : leases) {
      var _ = lease.release();
    }

    assertThat(fixture.store.arrived()).hasSize(1);
    assertThat(fixture.store.next().commands()).hasSize(3);
  }

  @Test
  void singleFollowUpCallIsSentAfterAPause() {
    ClientFixture fixture = new ClientFixture();
    List<Lease> leases = acquireInOneBatch(fixture, 3);

    var _ = leases.getFirst().release();
    assertThat(fixture.store.arrived()).isEmpty();
    fixture.advance(Duration.ofNanos(2 * BatchLinger.PAUSE_NANOS));

    assertThat(fixture.store.next().commands()).hasSize(1);
  }

  @Test
  void callAfterTheLingerLimitIsSentImmediately() {
    ClientFixture fixture = new ClientFixture();
    List<Lease> leases = acquireInOneBatch(fixture, 3);
    fixture.advance(ClientFixture.PAST_LINGER);

    var _ = leases.getFirst().release();

    assertThat(fixture.store.next().commands()).hasSize(1);
  }

  private void onReply(int answered, int waiting) {
    for (int i = 0; i < answered; i++) {
      linger.callerAnswered();
    }
    linger.onReply(waiting, time.nanos());
  }

  /** Returns leases that were granted by one batch. The store queues later proposals. */
  private static List<Lease> acquireInOneBatch(ClientFixture fixture, int count) {
    fixture.store.holdProposals();
    List<CompletionStage<Boolean>> acquired = new ArrayList<>();
    acquired.add(fixture.lease("before").acquire());
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Lease lease = fixture.named("lease-" + i);
      leases.add(lease);
      acquired.add(lease.acquire());
    }
    fixture.store.next().applyAndRespond();
    Proposal together = fixture.store.next();
    assertThat(together.commands()).hasSize(count);
    together.applyAndRespond();
    acquired.forEach(grant -> assertThat(fixture.result(grant)).isTrue());
    return leases;
  }
}
