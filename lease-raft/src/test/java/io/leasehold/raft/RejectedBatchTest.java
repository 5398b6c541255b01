package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.store.clients.ClientProtocol;
import io.leasehold.store.codec.BatchCodec;
import io.leasehold.store.core.Limits;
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

  private final Stage stage = new Stage();
  private final Lease held = stage.held();

  @Test
  void longRevocationsAreSplitIntoBatchesThatThePortAccepts() {
    stage.store.holdBack();
    String reason = "漢".repeat(1_000);
    List<CompletionStage<Boolean>> revocations =
        IntStream.range(0, 1_000)
            .mapToObj(i -> stage.holder.inspector().revoke("n".repeat(150) + i, 1, reason))
            .toList();

    serve(
        Stage.TTL,
        proposal -> CODEC.encode(proposal.batch()).length > ClientProtocol.REQUEST_BYTES_MAX);

    assertThat(revocations).noneMatch(stage::result);
    assertThat(held.checkAlive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewalsContinueWhileCommandsAreRejected(boolean firstAttemptIndeterminate) {
    stage.store.holdBack();
    CompletionStage<Boolean> acquired = other().acquire();
    stage.advance(STEP);
    if (firstAttemptIndeterminate) {
      stage.store.next().fail();
    }

    serve(Stage.TTL, proposal -> !proposal.commands().isEmpty());

    assertThat(held.checkAlive()).isTrue();
    assertThat(stage.isDone(acquired)).isFalse();
    serve(Stage.INTERVAL, proposal -> false);
    assertThat(stage.result(acquired)).isTrue();
    stage.assertNothingLost();
  }

  @Test
  void renewalWithoutTheCommandsReceivesTheResponseOfAnAppliedAttempt() {
    stage.store.holdBack();
    Lease other = other();
    CompletionStage<Boolean> acquired = other.acquire();
    stage.advance(STEP);
    ManualStore.Proposal first = stage.store.next();
    first.apply();
    first.fail();

    serve(Stage.INTERVAL.multipliedBy(2), proposal -> !proposal.commands().isEmpty());

    assertThat(stage.result(acquired)).isTrue();
    assertThat(other.fencingToken()).hasValue(held.fencingToken().orElseThrow() + 1);
  }

  @Test
  void attemptsThatOnlyTimeOutKeepTheirCommands() {
    stage.store.holdBack();
    var unused = other().acquire();
    stage.advance(STEP);
    stage.store.next().fail();
    serve(Stage.INTERVAL, proposal -> true);

    for (long i = 0; i < Stage.INTERVAL.multipliedBy(4).dividedBy(STEP); i++) {
      stage.advance(STEP);
    }

    assertThat(stage.store.arrived().stream().skip(1).map(proposal -> proposal.commands().size()))
        .hasSizeGreaterThan(1)
        .containsOnly(1);
  }

  private Lease other() {
    return stage.holder.lease(LeaseSettings.of("other", "a", Stage.TTL));
  }

  private void serve(Duration duration, Predicate<ManualStore.Proposal> rejects) {
    for (long i = 0; i < duration.dividedBy(STEP); i++) {
      stage.advance(STEP);
      while (!stage.store.arrived().isEmpty()) {
        ManualStore.Proposal next = stage.store.next();
        if (rejects.test(next)) {
          next.reject();
        } else {
          next.applyAndAnswer();
        }
      }
    }
  }
}
