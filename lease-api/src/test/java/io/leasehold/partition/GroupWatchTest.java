package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.internal.partition.LeaseNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class GroupWatchTest {

  @AutoClose private final Group group = new Group();

  @Test
  void slowInitialStateIsDeliveredOnceDespiteConcurrentChecksAgainstTheStore() {
    group.join("a", 4);
    Deque<Runnable> pending = new ArrayDeque<>();
    List<LeaseEvent> events = new ArrayList<>();
    try (GroupWatch watch =
        new GroupWatch(
            group.cluster.node("b").inspector(),
            new LeaseNames("orders"),
            pending::add,
            events::add,
            () -> {},
            () -> {})) {
      watch.open();
      for (int i = 0; i < 5; i++) {
        watch.audit();
        // Deliver the audit's listing of the store before the next watch event.
        pending.removeLast().run();
        pending.removeFirst().run();
      }
    }

    assertThat(events).hasSize(5).allMatch(it -> it.kind() == LeaseEvent.Kind.CURRENT);
  }

  @Test
  void releaseMissedWhileTheWatchChangesItsPrefixIsStillReported() {
    group.join("a", 4);
    Partitions leaver = group.join("b", 4);
    Deque<Runnable> pending = new ArrayDeque<>();
    List<LeaseEvent> events = new ArrayList<>();
    try (GroupWatch watch =
        new GroupWatch(
            group.cluster.node("c").inspector(),
            new LeaseNames("orders"),
            pending::add,
            events::add,
            () -> {},
            () -> {})) {
      watch.open();
      drain(pending);
      group.leave(leaver);
      watch.includePartitions(false);
      drain(pending);
      events.clear();

      watch.findMissedReleases();
      drain(pending);
    }

    assertThat(events)
        .singleElement()
        .matches(
            it -> it.kind() == LeaseEvent.Kind.FREE && it.name().startsWith("orders/workers/b#"));
  }

  private static void drain(Deque<Runnable> pending) {
    while (!pending.isEmpty()) {
      pending.remove().run();
    }
  }
}
