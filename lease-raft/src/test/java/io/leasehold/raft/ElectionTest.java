package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.raft.ManualStore.Proposal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** No request succeeds without a leader, so retries must not prolong an election's outage. */
final class ElectionTest {

  private static final Duration ELECTION = Duration.ofMillis(400);
  private static final Duration OUTAGE = Duration.ofMillis(700);
  private static final Duration LONG_OUTAGE = Duration.ofSeconds(3);

  private final ClientFixture fixture = new ClientFixture();

  @Test
  void rejectedBatchIsRetriedAsSoonAsALeaderIsKnown() {
    CompletionStage<Boolean> acquired = acquireDuringAnOutage();

    fixture.store.lead(Optional.of("n2"));

    fixture.store.next().applyAndRespond();
    assertThat(fixture.result(acquired)).isTrue();
  }

  @Test
  void indeterminateBatchIsRetriedAsSoonAsALeaderIsKnown() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.store.next().fail();
    outage(OUTAGE);

    fixture.store.lead(Optional.of("n2"));

    fixture.store.next().applyAndRespond();
    assertThat(fixture.result(acquired)).isTrue();
  }

  @Test
  void losingTheLeaderTriggersNoRetry() {
    var _ = acquireDuringAnOutage();

    fixture.store.lead(Optional.empty());

    assertThat(fixture.store.arrived()).isEmpty();
  }

  @Test
  void newLeaderTriggersNoRetryOfABatchInFlight() {
    fixture.store.holdProposals();
    var _ = fixture.lease("a").acquire();
    Proposal first = fixture.store.next();

    fixture.store.lead(Optional.of("n2"));

    assertThat(fixture.store.arrived()).isEmpty();
    first.applyAndRespond();
  }

  @Test
  void retriesAreFrequentDuringAnElectionAndThenBackOff() {
    fixture.store.holdProposals();
    var _ = fixture.lease("a").acquire();

    int early = outage(ELECTION);
    int late = outage(LONG_OUTAGE);

    assertThat(early).isBetween(9, 15);
    assertThat(late).isLessThan(20);
  }

  @Test
  void indeterminateBatchIsRetriedFrequentlyDuringAnElection() {
    fixture.store.holdProposals();
    var _ = fixture.lease("a").acquire();
    fixture.store.next().fail();

    assertThat(outage(ELECTION)).isBetween(9, 15);
  }

  private CompletionStage<Boolean> acquireDuringAnOutage() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    outage(OUTAGE);
    return acquired;
  }

  /** Rejects every proposal for the given time, and returns their number. */
  private int outage(Duration duration) {
    int rejected = 0;
    for (long millis = 0; millis < duration.toMillis(); millis++) {
      fixture.advance(Duration.ofMillis(1));
      while (!fixture.store.arrived().isEmpty()) {
        fixture.store.next().reject();
        rejected++;
      }
    }
    return rejected;
  }
}
