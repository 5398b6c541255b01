package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.queue.QueueView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues in which each waiter has its own provider, so that the distant ones sleep. */
final class LongQueueTest {

  private static final int WAITERS = 150;

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final List<CountingProvider> nodes = new ArrayList<>();

  private CountingProvider newNode() {
    CountingProvider node = new CountingProvider(fixture.node("n" + nodes.size()));
    nodes.add(node);
    return node;
  }

  private List<CompletableFuture<Permit>> permits(int calls, int permits) {
    return Stream.generate(() -> fixture.permit(newNode(), permits, FOREVER)).limit(calls).toList();
  }

  /** Following the queue would bring at least two events for each other waiter. */
  private void assertServedInOrderAtAFixedCost(
      List<? extends CompletableFuture<? extends HeldLease>> calls) {
    calls.forEach(call -> granted(call).close());

    // The first waiters never sleep, and the watches of the last ones linger.
    var distant = nodes.subList(2 * QueueView.LONG, WAITERS - QueueView.LONG);
    assertThat(distant).map(node -> node.changes).allMatch(changes -> changes < WAITERS / 3);
    assertThat(distant).map(node -> node.reads).allMatch(reads -> reads < 15);
    fixture.time.advance(QueueWatch.LINGER);
    assertThat(nodes).allMatch(node -> node.openWatches == 0);
    assertThat(fixture.stored()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void semaphoreWaitersEventsDoNotGrowWithTheQueue(int permits) {
    assertServedInOrderAtAFixedCost(permits(WAITERS, permits));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, WAITERS})
  void readersAndWritersEventsDoNotGrowWithTheQueue(int writerEvery) {
    assertServedInOrderAtAFixedCost(
        IntStream.range(0, WAITERS)
            .mapToObj(i ->
                i < 2 || i % writerEvery == 0
                    ? fixture.write(newNode(), FOREVER)
                    : fixture.read(newNode(), FOREVER))
            .toList());
  }

  @Test
  void deadWaitersWithAGreaterPermitCountDoNotKeepAWaiterAsleep() {
    var held = permits(64, 64);
    var _ = permits(20, 64);
    var waiter = fixture.permit(newNode(), 1, FOREVER);
    IntStream.range(64, 84).forEach(i -> fixture.cluster.crash("n" + i));

    held.stream()
        .map(RecipeFixture::granted)
        .sorted((a, b) -> b.slot() - a.slot())
        .forEach(Permit::close);

    assertThat(waiter).isCompleted();
  }

  @Test
  void waitersOfOneProviderShareItsWatch() {
    CountingProvider node = newNode();

    var calls = Stream.generate(() -> fixture.permit(node, 1, FOREVER)).limit(WAITERS).toList();
    calls.forEach(call -> granted(call).close());

    assertThat(node.blockersWatched).isZero();
  }

  @Test
  void closingTheProviderFailsASleepingWaiter() {
    granted(fixture.permit(newNode(), 1, ZERO));
    var _ = permits(QueueView.LONG, 1);
    CountingProvider node = newNode();
    var sleeper = fixture.permit(node, 1, FOREVER);
    assertThat(node.blockersWatched).isPositive();

    node.close();

    assertThat(failure(sleeper)).isInstanceOf(LeaseUnavailableException.class);
    fixture.time.advance(QueueWatch.LINGER);
    assertThat(node.openWatches).isZero();
  }
}
