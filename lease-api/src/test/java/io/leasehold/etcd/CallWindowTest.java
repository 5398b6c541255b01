package io.leasehold.etcd;

import static io.leasehold.etcd.CallWindow.CALLS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CallWindowTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final CallWindow window = new CallWindow(time);
  private final List<CompletableFuture<String>> sent = new ArrayList<>();

  private CompletableFuture<String> send() {
    CompletableFuture<String> response = new CompletableFuture<>();
    sent.add(response);
    return response;
  }

  private List<CompletableFuture<String>> call(int times) {
    return Stream.generate(() -> window.call(this::send, TTL)).limit(times).toList();
  }

  @Test
  void eachResponseOrFailureMakesRoomForWaitingCalls() {
    List<CompletableFuture<String>> results = call(2 * CALLS_MAX + 1);
    assertThat(sent).hasSize(CALLS_MAX);

    sent.get(0).complete("first");
    time.advance(Duration.ZERO);
    assertThat(sent).hasSize(2 * CALLS_MAX);
    sent.get(1).completeExceptionally(new IllegalStateException());
    time.advance(TTL);

    sent.get(2 * CALLS_MAX).complete("last");
    assertThat(results.get(2 * CALLS_MAX)).isCompletedWithValue("last");
  }

  @ParameterizedTest
  @CsvSource({"PT10S, PT10S", "PT1H, PT30S"})
  void callWithoutRoomFailsAsUnavailableAndIsNeverSent(Duration ttl, Duration wait) {
    var _ = call(CALLS_MAX);
    CompletableFuture<Boolean> unavailable =
        window
            .call(this::send, ttl)
            .handle((_, failure) -> EtcdFailures.isMemberUnavailable(failure));

    time.advance(wait.minusNanos(1));
    assertThat(unavailable).isNotDone();
    time.advance(Duration.ofNanos(1));
    assertThat(unavailable).isCompletedWithValue(true);

    sent.getFirst().complete("late");
    time.advance(TTL);
    assertThat(sent).hasSize(CALLS_MAX);
  }

  @Test
  void silentMemberDelaysNoCallWhileAnotherResponds() {
    for (int round = 0; round < 4 * CALLS_MAX; round++) {
      var _ = call(2);
      assertThat(sent).hasSize(2 * round + 2);
      sent.get(2 * round).complete("response");
    }
  }
}
