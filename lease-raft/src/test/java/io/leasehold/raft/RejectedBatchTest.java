package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.store.core.Limits;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.codec.BatchCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches that a member rejects because of their commands. */
final class RejectedBatchTest {

  private static final Duration STEP = Duration.ofMillis(10);
  private static final BatchCodec CODEC = new BatchCodec(Limits.DEFAULT);

  private final ClientFixture fixture = new ClientFixture();
  private final Lease held = fixture.held();

  @Test
  void longRevocationsAreSplitIntoBatchesThatThePortAccepts() {
    fixture.store.holdProposals();
    String reason = "漢".repeat(1_000);
    List<CompletionStage<Boolean>> revocations =
        IntStream.range(0, 1_000)
            .mapToObj(i -> fixture.holder.inspector().revoke("n".repeat(150) + i, 1, reason))
            .toList();

    serve(
        ClientFixture.TTL,
        proposal -> CODEC.encode(proposal.batch()).length > ClientProtocol.REQUEST_BYTES_MAX);

    assertThat(revocations).noneMatch(fixture::result);
    assertThat(held.checkAlive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewalsContinueWhileCommandsAreRejected(boolean firstAttemptIndeterminate) {
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = other().acquire();
    fixture.advance(STEP);
    if (firstAttemptIndeterminate) {
      fixture.store.next().fail();
    }

    serve(ClientFixture.TTL, proposal -> !proposal.commands().isEmpty());

    assertThat(held.checkAlive()).isTrue();
    assertThat(fixture.isDone(acquired)).isFalse();
    serve(ClientFixture.INTERVAL, _ -> false);
    assertThat(fixture.result(acquired)).isTrue();
    fixture.assertNothingLost();
  }

  @Test
  void appliedAcquireSucceedsEvenIfOnlyARetryWithoutCommandsGetsAResponse() {
    fixture.store.holdProposals();
    Lease other = other();
    CompletionStage<Boolean> acquired = other.acquire();
    fixture.advance(STEP);
    ManualStore.Proposal first = fixture.store.next();
    first.apply();
    first.fail();

    serve(ClientFixture.INTERVAL.multipliedBy(2), proposal -> !proposal.commands().isEmpty());

    assertThat(fixture.result(acquired)).isTrue();
    assertThat(other.fencingToken()).hasValue(held.fencingToken().orElseThrow() + 1);
  }

  @Test
  void attemptsThatOnlyTimeOutKeepTheirCommands() {
    fixture.store.holdProposals();
    var _ = other().acquire();
    fixture.advance(STEP);
    fixture.store.next().fail();
    serve(ClientFixture.INTERVAL, _ -> true);

    for (long i = 0; i < ClientFixture.INTERVAL.multipliedBy(4).dividedBy(STEP); i++) {
      fixture.advance(STEP);
    }

    assertThat(fixture.store.arrived().stream().skip(1).map(proposal -> proposal.commands().size()))
        .hasSizeGreaterThan(1)
        .containsOnly(1);
  }

  private Lease other() {
    return fixture.holder.lease(LeaseSettings.of("other", "a", ClientFixture.TTL));
  }

  private void serve(Duration duration, Predicate<ManualStore.Proposal> rejects) {
    for (long i = 0; i < duration.dividedBy(STEP); i++) {
      fixture.advance(STEP);
      while (!fixture.store.arrived().isEmpty()) {
        ManualStore.Proposal next = fixture.store.next();
        if (rejects.test(next)) {
          next.reject();
        } else {
          next.applyAndRespond();
        }
      }
    }
  }
}
