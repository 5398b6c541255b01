package io.leasehold.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class HedgingTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration DELAY = Duration.ofMillis(500);

  private final VirtualTime time = new VirtualTime();
  private final List<CompletableFuture<String>> attempts = new ArrayList<>();
  private final Hedging hedging = new Hedging(time, new CallWindow(time), TTL);
  private final CompletableFuture<String> result = hedging.send(this::attempt);

  private CompletableFuture<String> attempt() {
    CompletableFuture<String> response = new CompletableFuture<>();
    attempts.add(response);
    return response;
  }

  @Test
  void noFurtherAttemptIsSentAfterTheFirstResponse() {
    time.advance(DELAY);
    attempts.get(1).complete("second");
    time.advance(TTL);

    assertThat(result).isCompletedWithValue("second");
    assertThat(attempts).hasSize(2);
  }

  @Test
  void unansweredRequestIsSentFourTimesAndALateResponseIsAccepted() {
    time.advance(TTL);
    attempts.getFirst().complete("first");

    assertThat(result).isCompletedWithValue("first");
    assertThat(attempts).hasSize(4);
  }

  @Test
  void unavailableMemberFailsTheRequestOnlyInTheLastAttempt() {
    for (int i = 0; i < 4; i++) {
      assertThat(result).isNotDone();
      attempts.get(i).completeExceptionally(Status.UNAVAILABLE.asRuntimeException());
      time.advance(DELAY);
    }

    assertThat(result).isCompletedExceptionally();
  }

  @Test
  void loginAtAnUnavailableMemberIsRetried() {
    attempts
        .getFirst()
        .completeExceptionally(
            Status.UNAUTHENTICATED
                .withCause(Status.UNAVAILABLE.asRuntimeException())
                .asRuntimeException());
    time.advance(DELAY);

    assertThat(attempts).hasSize(2);
  }

  @Test
  void requestThatWaitsForRoomIsNotRepeatedNorSentAfterItsResponse() {
    fillWindow();
    CompletableFuture<String> waiting = hedging.send(this::attempt);
    time.advance(DELAY.multipliedBy(4));

    attempts.get(0).complete("first");
    time.advance(Duration.ZERO);

    assertThat(attempts).hasSize(2);
    attempts.get(1).complete("second");
    assertThat(waiting).isCompletedWithValue("second");
  }

  @Test
  void requestFailsIfItGetsNoRoomWithinTheTtl() {
    fillWindow();
    CompletableFuture<String> waiting = hedging.send(this::attempt);

    time.advance(TTL);

    assertThat(waiting).isCompletedExceptionally();
  }

  private void fillWindow() {
    for (int i = 1; i < CallWindow.CALLS_MAX; i++) {
      var _ = hedging.window().call(CompletableFuture::new, TTL);
    }
  }

  @Test
  void definiteFailureIsNotRetried() {
    attempts.getFirst().completeExceptionally(Status.NOT_FOUND.asRuntimeException());
    time.advance(TTL);

    assertThat(result).isCompletedExceptionally();
    assertThat(attempts).hasSize(1);
  }
}
