package io.leasehold.store.member.replica;

import static io.leasehold.store.member.replica.CommitRequests.DELAY;
import static io.leasehold.store.member.replica.CommitRequests.RETRY_INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CommitRequestsTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  private final VirtualTime time = new VirtualTime();
  private final List<CompletableFuture<Void>> sent = new ArrayList<>();
  private final CompletableFuture<Void> read = new CompletableFuture<>();
  private long committed = 4;
  private boolean linked = true;
  private final CommitRequests requests =
      new CommitRequests(index -> index <= committed, this::send, time);

  @Test
  void readThatEndsWithinTheDelaySendsNothing() {
    requests.waiting(5, read);
    time.advance(DELAY.minusNanos(1));
    read.complete(null);
    time.advance(LONG);

    assertThat(sent).isEmpty();
  }

  @Test
  void replicaThatOnlyAppliesSlowlySendsNothing() {
    requests.waiting(4, read);
    time.advance(LONG);

    assertThat(sent).isEmpty();
  }

  @Test
  void readAsksAgainUntilItsIndexIsKnownToBeCommitted() {
    requests.waiting(5, read);
    time.advance(DELAY);
    assertThat(sent).hasSize(1);

    sent.get(0).complete(null);
    time.advance(RETRY_INTERVAL.minusNanos(1));
    assertThat(sent).hasSize(1);
    time.advance(Duration.ofNanos(1));
    assertThat(sent).hasSize(2);

    sent.get(1).complete(null);
    committed = 5;
    time.advance(LONG);
    assertThat(sent).hasSize(2);
  }

  @Test
  void readThatHasTimedOutStopsAsking() {
    requests.waiting(5, read);
    time.advance(DELAY);
    sent.getFirst().complete(null);
    read.completeExceptionally(new ProposeException("timeout", true, null));
    time.advance(LONG);

    assertThat(sent).hasSize(1);
  }

  @Test
  void readsDuringARequestShareTheNextOne() {
    requests.waiting(5, read);
    time.advance(DELAY);
    for (int index = 6; index < 100; index++) {
      requests.waiting(index, new CompletableFuture<>());
    }
    time.advance(DELAY);
    assertThat(sent).hasSize(1);

    sent.get(0).completeExceptionally(new ProposeException("the leader changed", true, null));
    time.advance(DELAY);
    assertThat(sent).hasSize(2);
    sent.get(1).complete(null);
    time.advance(DELAY);
    assertThat(sent).hasSize(2);
  }

  @Test
  void requestThatThrowsIsRepeated() {
    linked = false;
    requests.waiting(5, read);
    time.advance(DELAY);
    linked = true;
    time.advance(RETRY_INTERVAL);

    assertThat(sent).hasSize(1);
  }

  private CompletableFuture<Void> send() {
    if (!linked) {
      throw new ProposeException("the leader is not known to this node yet", true, null);
    }
    CompletableFuture<Void> response = new CompletableFuture<>();
    sent.add(response);
    return response;
  }
}
