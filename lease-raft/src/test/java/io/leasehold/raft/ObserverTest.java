package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseEvent.Kind;
import io.leasehold.Subscription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The events that observers receive, and their order. */
final class ObserverTest {

  private final ClientFixture fixture = new ClientFixture();
  private final List<LeaseEvent> seen = new ArrayList<>();

  /**
   * A replica writes its table before it publishes events, so the initial state may already include
   * a pending event.
   */
  @Test
  void changeIncludedInTheInitialStateIsNotReportedAgain() {
    fixture.store.holdEvents();
    fixture.otherAcquires();
    fixture.otherReleases();
    fixture.otherAcquires();
    watch();

    fixture.store.deliverEvents();
    fixture.settle();

    assertThat(seen).extracting(LeaseEvent::kind).containsExactly(Kind.CURRENT);
    fixture.otherReleases();
    fixture.settle();
    assertThat(seen).extracting(LeaseEvent::kind).containsExactly(Kind.CURRENT, Kind.RELEASED);
  }

  /** A snapshot discards the undelivered release event, so the observer gets FREE instead. */
  @Test
  void releaseHiddenByASnapshotIsReportedAsFree() {
    watch();
    fixture.otherAcquires(); // this event is being delivered
    fixture.otherReleases(); // this event is queued behind it

    fixture.store.replace();
    fixture.settle();

    assertThat(seen).extracting(LeaseEvent::kind).containsExactly(Kind.GRANTED, Kind.FREE);
  }

  @Test
  void observerThatClosesItsWatchReceivesNoMoreOfABurst() {
    AtomicReference<Subscription> watch = new AtomicReference<>();
    watch.set(
        fixture
            .holder
            .inspector()
            .watchAll(event -> {
              seen.add(event);
              if (seen.size() == 3) {
                watch.get().close();
              }
            }));
    fixture.settle();

    burst(5);

    assertThat(seen).hasSize(3);
  }

  @Test
  void observerThatThrowsReceivesAWholeBurstInOrder() {
    var _ =
        fixture
            .holder
            .inspector()
            .watchAll(event -> {
              seen.add(event);
              if (seen.size() == 3) {
                throw new IllegalStateException("expected by the test");
              } else if (seen.size() == 5) {
                throwUndeclared(new IOException("as a Kotlin observer may"));
              }
            });
    fixture.settle();

    burst(100);

    assertThat(seen).hasSize(200).extracting(LeaseEvent::fencingToken).isSorted();
  }

  @Test
  void watchesOfOneNameStartAndEndIndependently() {
    List<LeaseEvent> early = new ArrayList<>();
    Subscription first = fixture.holder.inspector().watch(ClientFixture.PRINTER, early::add);
    fixture.settle();
    fixture.otherAcquires();
    Subscription second = fixture.holder.inspector().watch(ClientFixture.PRINTER, seen::add);
    fixture.settle();

    first.close();
    first.close();
    fixture.otherReleases();
    fixture.settle();
    second.close();
    var _ = fixture.holder.inspector().watch(ClientFixture.PRINTER, seen::add);
    fixture.settle();
    fixture.otherAcquires();
    fixture.settle();

    assertThat(early).extracting(LeaseEvent::kind).containsExactly(Kind.FREE, Kind.GRANTED);
    assertThat(seen)
        .extracting(LeaseEvent::kind)
        .containsExactly(Kind.CURRENT, Kind.RELEASED, Kind.FREE, Kind.GRANTED);
  }

  /** Each observer needs a task of its own, because it may block. */
  @Test
  void watchesOfOneNameShareEachEventAndTakeOneTaskEach() {
    for (int i = 0; i < 100; i++) {
      var _ = fixture.holder.inspector().watch(ClientFixture.PRINTER, seen::add);
    }
    fixture.time.advance(ClientFixture.INTERVAL);
    seen.clear();
    AtomicInteger tasks = new AtomicInteger();
    fixture.onCallbackSubmitted(tasks::incrementAndGet);

    fixture.otherAcquires();
    fixture.settle();

    assertThat(tasks).hasValue(100);
    assertThat(seen).hasSize(100).allSatisfy(event -> assertThat(event).isSameAs(seen.getFirst()));
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void throwUndeclared(Throwable failure) throws T {
    throw (T) failure;
  }

  private void burst(int cycles) {
    for (int i = 0; i < cycles; i++) {
      fixture.otherAcquires();
      fixture.otherReleases();
    }
    fixture.settle();
  }

  private void watch() {
    var _ = fixture.holder.inspector().watchAll(seen::add);
    fixture.settle();
  }
}
