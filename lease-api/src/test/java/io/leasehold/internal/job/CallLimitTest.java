package io.leasehold.internal.job;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CallLimitTest {

  private final CallLimit limit = new CallLimit(2);
  private final List<CompletableFuture<String>> sent = new ArrayList<>();

  private CompletionStage<String> submit() {
    return limit.submit(() -> {
      sent.add(new CompletableFuture<>());
      return sent.getLast();
    });
  }

  @Test
  void waitingCallsAreSentInOrderAfterASuccessOrAFailure() {
    List<CompletionStage<String>> results = List.of(submit(), submit(), submit(), submit());
    assertThat(sent).hasSize(2);

    sent.get(1).complete("second");
    assertThat(sent).hasSize(3);
    sent.get(0).completeExceptionally(new IllegalStateException());
    sent.get(3).complete("fourth");

    assertThat(results.get(0)).isCompletedExceptionally();
    assertThat(results.get(1)).isCompletedWithValue("second");
    assertThat(results.get(2)).isNotDone();
    assertThat(results.get(3)).isCompletedWithValue("fourth");
  }

  @Test
  void callThatThrowsFailsItsStageAndUsesNoRoom() {
    CompletionStage<String> failed =
        limit.submit(() -> {
          throw new IllegalStateException();
        });
    var _ = List.of(submit(), submit());

    assertThat(failed).isCompletedExceptionally();
    assertThat(sent).hasSize(2);
  }

  @Test
  void longQueueOfImmediateCallsNeedsNoStack() {
    var _ = List.of(submit(), submit());
    List<CompletionStage<Integer>> results =
        IntStream.range(0, 50_000).mapToObj(i -> limit.submit(() -> completedStage(i))).toList();

    sent.getFirst().complete("first");

    assertThat(results.getLast()).isCompletedWithValue(49_999);
  }
}
