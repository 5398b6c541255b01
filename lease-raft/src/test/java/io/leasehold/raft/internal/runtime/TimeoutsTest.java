package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Timeouts of five seconds in virtual time. */
final class TimeoutsTest {

  private final VirtualTime time = new VirtualTime();
  private final Timeouts timeouts =
      new Timeouts(
          new ClientRuntime(time, time, Runnable::run, Runnable::run, _ -> {}),
          Duration.ofSeconds(5));
  private final List<String> expired = new ArrayList<>();

  @Test
  void laterTimeoutsExpireOnTimeAfterTheFirstIsCancelled() {
    Timer.Cancellable first = timeouts.start(() -> expired.add("first"));
    time.advance(Duration.ofSeconds(2));
    timeouts.start(() -> expired.add("second"));
    first.cancel();
    timeouts.start(() -> expired.add("third"));
    first.cancel();

    time.advance(Duration.ofSeconds(5).minusNanos(1));
    assertThat(expired).isEmpty();
    time.advance(Duration.ofNanos(1));
    assertThat(expired).containsExactly("second", "third");
  }

  @Test
  void failingTaskDoesNotStopTheOthers() {
    timeouts.start(() -> {
      throw new IllegalStateException("expected");
    });
    timeouts.start(() -> timeouts.start(() -> expired.add("restarted")));

    time.advance(Duration.ofSeconds(10));
    assertThat(expired).containsExactly("restarted");
  }
}
