package io.leasehold.store.member.port.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.Subscription;
import io.leasehold.store.member.port.admission.WorkBudget.Demand;
import io.leasehold.store.member.port.admission.WorkBudget.Ordering;
import io.leasehold.store.protocol.Work;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class WorkBudgetTest {

  private final VirtualTime time = new VirtualTime();
  private WorkBudget budget =
      new WorkBudget(Work.CALL.units(), new Overload(() -> Duration.ZERO, time), time);
  private final Queue<Subscription> running = new ArrayDeque<>();
  private final List<String> started = new ArrayList<>();
  private final List<String> cancelled = new ArrayList<>();
  private final Map<String, String> rejected = new LinkedHashMap<>();

  @Test
  void excessWaitsBrieflyAndIsThenRejectedWithTheSetting() {
    call("a1", "a2", "a3");
    finish(1);
    time.advance(Work.Kind.CALLS.waitMax);
    finish(1);

    assertThat(started).containsExactly("a1", "a2");
    assertThat(rejected).containsOnlyKeys("a3");
    assertThat(rejected.get("a3")).contains("work-max (16)");
  }

  @Test
  void oversizedWorkRunsAloneAndDelaysNoOtherKind() {
    admit(Work.listing(10_000, 1_000_000), "a1", new Demand());
    admit(Work.listing(1, 1_000_000), "a2", new Demand());
    call("a3");

    assertThat(started).containsExactly("a1", "a3");
  }

  @Test
  void smallListingsPassLargeOnesWithinAnEighthOfTheBudget() {
    budget = new WorkBudget(Work.DEFAULT_BUDGET, new Overload(() -> Duration.ZERO, time), time);
    Work page = Work.listing(1_000, 10_000);
    for (String name : List.of("a1", "a2", "a3")) {
      admit(Work.listing(10_000, 10_000), name, new Demand());
    }
    admit(page, "b1", new Demand());
    admit(page, "b2", new Demand()).close();
    assertThat(started).containsExactly("a1", "a2", "b1");

    running.stream().skip(2).forEach(Subscription::close);
    admit(page, "b3", new Demand());

    assertThat(started).containsExactly("a1", "a2", "b1", "b3");
  }

  @Test
  void identitiesTakeTurns() {
    call("a1", "a2", "a3", "a4", "b1", "b2");
    finish(5);

    assertThat(started).containsExactly("a1", "a2", "b1", "a3", "b2", "a4");
  }

  @Test
  void occasionalCallersPassAFloodOfTheirIdentityWithoutStarvingIt() {
    Demand flood = new Demand();
    for (int i = 0; i < 100; i++) {
      admit(Work.CALL, "a" + i, flood);
    }
    call("ax", "ay");
    finish(4);

    assertThat(started).containsExactly("a0", "a1", "ax", "a2", "ay");
  }

  @Test
  void fullQueueRejectsARequestOfTheLargestIdentity() {
    Demand flood = new Demand();
    for (int i = 0; i <= WorkBudget.WAITING_MAX; i++) {
      admit(Work.CALL, "a" + i, flood);
    }
    call("b1");

    assertThat(rejected).containsOnlyKeys("a" + WorkBudget.WAITING_MAX);
  }

  @Test
  void withdrawalAffectsOnlyAWaitingRequest() {
    admit(Work.CALL, "a1", new Demand()).close();
    admit(Work.CALL, "a2", new Demand()).close();
    finish(1);
    time.advance(Work.Kind.CALLS.waitMax);

    assertThat(started).containsExactly("a1");
    assertThat(rejected).isEmpty();
  }

  @Test
  void failedStartFreesItsUnitsOnce() {
    assertThatIllegalStateException()
        .isThrownBy(() ->
            budget.admit(
                Work.CALL,
                "a",
                new Demand(),
                place -> {
                  running.add(place);
                  throw new IllegalStateException();
                },
                _ -> {}));
    call("a1", "a2");
    finish(1);

    assertThat(started).containsExactly("a1");
  }

  @Test
  void requestsWithOneKeyStartInOrderWhoeverHasTheTurn() {
    call("a1", "a2", "a3");
    admitInOrder(Work.CALL, "a4", "key");
    admitInOrder(Work.CALL, "b1", "key");
    finish(4);

    assertThat(started).containsExactly("a1", "a2", "a4", "a3", "b1");
  }

  @Test
  void smallRequestDoesNotPassALargeOneWithItsKey() {
    budget = new WorkBudget(Work.DEFAULT_BUDGET, new Overload(() -> Duration.ZERO, time), time);
    admitInOrder(Work.listing(20_000, 20_000), "a1", "key");
    admitInOrder(Work.listing(20_000, 20_000), "a2", "key");
    admitInOrder(Work.listing(1, 20_000), "a3", "key");
    finish(2);

    assertThat(started).containsExactly("a1", "a2", "a3");
  }

  @Test
  void cancellationAffectsOnlyTheWaitingRequestsWithItsKey() {
    for (String name : List.of("a1", "a2", "a3")) {
      admitInOrder(Work.CALL, name, "key");
    }
    admitInOrder(Work.CALL, "a4", "other");
    budget.cancel("key");
    admitInOrder(Work.CALL, "a5", "key");
    finish(3);
    time.advance(Work.Kind.CALLS.waitMax);

    assertThat(cancelled).containsExactly("a2", "a3");
    assertThat(started).containsExactly("a1", "a4", "a5");
    assertThat(rejected).isEmpty();
  }

  private void call(String... names) {
    for (String name : names) {
      admit(Work.CALL, name, new Demand());
    }
  }

  private void admitInOrder(Work work, String name, String key) {
    admit(work, name, new Demand(), Optional.of(new Ordering(key, () -> cancelled.add(name))));
  }

  private Subscription admit(Work work, String name, Demand demand) {
    return admit(work, name, demand, Optional.empty());
  }

  /** The name's first letter is the identity. */
  private Subscription admit(Work work, String name, Demand demand, Optional<Ordering> ordering) {
    return budget.admit(
        work,
        name.substring(0, 1),
        demand,
        ordering,
        place -> {
          started.add(name);
          running.add(place);
        },
        message -> rejected.put(name, message));
  }

  private void finish(int requests) {
    for (int i = 0; i < requests; i++) {
      running.remove().close();
      time.advance(WorkBudget.YIELD);
    }
  }
}
