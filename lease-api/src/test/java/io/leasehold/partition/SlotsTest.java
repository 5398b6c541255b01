package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.singleton.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tasks that start while the worker's event queue is busy, as they can on real threads. */
final class SlotsTest {

  @AutoClose private final Group group = new Group();
  private final List<Runnable> events = new ArrayList<>();
  private final Slots slots =
      new Slots(
          this::start,
          new WorkerLog("orders", group.time),
          new WorkerClock(Group.TTL, Group.TTL),
          events::add,
          (_, _) -> {});

  private boolean stuck;
  private Singleton started;

  private Singleton start(int partition, SingletonListener listener) {
    Singleton.Builder builder =
        Singleton.builder(group.cluster.node("a"), Group.settings("a").withName("p" + partition));
    started =
        builder
            .listener(listener)
            .timer(group.time)
            .startAsync(context -> {
              CompletableFuture<Void> ended = new CompletableFuture<>();
              if (!stuck) {
                context.onCancel(() -> ended.complete(null));
              }
              return ended;
            });
    return started;
  }

  private void add(int partition) {
    slots.add(new int[] {partition}, _ -> true, 1, 2);
    group.settle();
  }

  @Test
  void ticksRetainNothingWhileATaskIsStuck() {
    stuck = true;
    add(0);
    slots.closeAll();
    group.settle();
    CompletableFuture<?> closed =
        assertThat(started).extracting("latest.closed", type(CompletableFuture.class)).actual();
    int before = closed.getNumberOfDependents();

    slots.reconcile();

    assertThat(closed.getNumberOfDependents()).isEqualTo(before);
  }

  @Test
  void taskThatStartedDuringPlanningIsStoppedWithoutDelay() {
    add(0);
    List.copyOf(events).forEach(Runnable::run);
    add(1);
    assertThat(slots.running()).containsExactly(0, 1);

    assertThat(slots.retain(_ -> false)).containsExactly(0);

    assertThat(slots.running()).containsExactly(0);
  }
}
