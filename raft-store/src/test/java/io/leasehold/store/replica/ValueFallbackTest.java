package io.leasehold.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.ProposeException;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ValueFallbackTest {

  private static final Command PLAIN = new Command.Acquire("plain", "a", 1, 1, false, false);
  private static final Batch BATCH =
      Batch.of(
          new SessionId(1, 2),
          7,
          List.of(new Command.Acquire("valued", "a", 1, 2, false, false, "v", ""), PLAIN));

  private static List<Batch> attemptsAfter(String rejection) {
    List<Batch> attempts = new ArrayList<>();
    assertThat(
            ValueFallback.propose(
                BATCH,
                copy -> {
                  attempts.add(copy);
                  return CompletableFuture.failedFuture(
                      new ProposeException(rejection, true, null));
                }))
        .isCompletedExceptionally();
    return attempts;
  }

  @Test
  void formatRejectionReplacesOnlyTheValuedAcquireAndKeepsTheSequence() {
    Batch replaced =
        new Batch(BATCH.origin(), List.of(new Command.Confirm("unsupported", 0), PLAIN));

    assertThat(
            attemptsAfter(
                "not a batch of this version: AcquireProto has fields unknown to this version"))
        .containsExactly(BATCH, replaced);
  }

  @Test
  void otherRejectionsAreLeftToTheClient() {
    assertThat(attemptsAfter("leadership is changing: try again shortly")).containsExactly(BATCH);
  }
}
