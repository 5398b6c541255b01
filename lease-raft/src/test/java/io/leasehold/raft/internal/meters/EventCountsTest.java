package io.leasehold.raft.internal.meters;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.leasehold.internal.provider.TimedOwner;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class EventCountsTest {

  private static final Holder HOLDER = new Holder(new SessionId(1, 1), "n1", "a");
  private static final Holder TIMED = new Holder(new SessionId(1, 2), "n1", TimedOwner.of("a", 7));
  private static final int CALLS = 1_000;

  private final List<Event> all =
      List.of(
          new Event.Granted("x", HOLDER, 1, 1, 1),
          new Event.Released("x", HOLDER, 1),
          new Event.Expired("x", HOLDER, 1),
          new Event.TakenOver("x", HOLDER, 1, HOLDER),
          new Event.TakenOver("x", TIMED, 1, TIMED),
          new Event.Revoked("x", HOLDER, 1, "maintenance", true),
          new Event.Skipped("x", HOLDER, 1),
          new Event.SessionOpened(HOLDER),
          new Event.SessionEnded(HOLDER));

  private final EventCounts counts = new EventCounts();

  @Test
  void everyEventMapsToADistinctKind() {
    assertThat(all.stream().map(Object::getClass).distinct())
        .containsExactlyInAnyOrder(Event.class.getPermittedSubclasses());
    Set<EventCounts.Kind> kinds = EnumSet.noneOf(EventCounts.Kind.class);
    all.forEach(event -> kinds.add(EventCounts.Kind.of(event)));

    assertThat(kinds).containsExactly(EventCounts.Kind.values());
  }

  @Test
  void onlyATimedLeaseThatReplacesItsOwnGrantCountsAsRescheduled() {
    Holder pod = new Holder(new SessionId(1, 3), "n1", "shop/order-consumer-1");

    assertThat(
            List.of(
                new Event.TakenOver("x", TIMED, 1, HOLDER), new Event.TakenOver("x", pod, 1, pod)))
        .map(EventCounts.Kind::of)
        .containsOnly(EventCounts.Kind.TAKEN_OVER);
  }

  @Test
  void countsEachEvent() {
    counts.applied(1, all);
    counts.applied(2, all.subList(0, 1));

    assertThat(counts.count(EventCounts.Kind.GRANTED)).isEqualTo(2);
    assertThat(counts.count(EventCounts.Kind.SESSION_ENDED)).isOne();
  }

  /** Events are counted on the state machine's thread, which is on every node's critical path. */
  @Test
  void countingEventsAllocatesNothing() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    List<Long> bytes = new ArrayList<>();
    for (int round = 0; round < 20; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < CALLS; i++) {
        counts.applied(i, all);
      }
      bytes.add(threads.getCurrentThreadAllocatedBytes() - before);
    }

    assertThat(bytes).contains(0L);
  }
}
