package io.leasehold.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QueueViewTest {

  private final QueueView view = new QueueView("#", new SlotTurns("/"));
  private final List<String> actions = new ArrayList<>();

  private void report(Kind kind, String name, long token) {
    view.apply(new LeaseEvent(kind, name, "owner-" + token, "n1", token, ""))
        .forEach(Runnable::run);
  }

  private void register(long number) {
    view.register(
            number,
            new QueueView.Waiter() {
              @Override
              public void proceed(int turn) {
                actions.add("slot " + turn);
              }

              @Override
              public void causeChange() {
                actions.add("change");
              }

              @Override
              public void reject() {
                actions.add("reject");
              }

              @Override
              public void sleep(Ticket own, Blockers blockers) {
                actions.add("sleep");
              }
            })
        .run();
  }

  @Test
  void ticketGetsNoSlotUntilTheInitialWatchStateIsComplete() {
    register(10);
    report(Kind.CURRENT, "#01a", 10);
    report(Kind.CURRENT, "/0", 9);
    assertThat(actions).containsExactly("change");

    report(Kind.GRANTED, "#01-", 11);

    assertThat(actions).containsExactly("change", "slot 1");
  }

  @Test
  void stateThatWasReadAtOneInstantNeedsNoChange() {
    register(10);

    view.applyWholeState(
            List.of(
                new LeaseEvent(Kind.CURRENT, "#01a", "owner-10", "n1", 10, ""),
                new LeaseEvent(Kind.CURRENT, "/0", "owner-9", "n1", 9, "")))
        .forEach(Runnable::run);

    assertThat(actions).containsExactly("slot 1");
  }

  @Test
  void ticketWhoseSlotIsTakenGetsTheSlotReservedForALaterTicket() {
    register(10);
    report(Kind.GRANTED, "#01a", 10);
    report(Kind.GRANTED, "#01b", 11);

    report(Kind.GRANTED, "/0", 12);

    assertThat(actions).containsExactly("slot 0", "slot 1");
  }

  @Test
  void viewThatLagsBehindALocalTicketDoesNotQueueNewCallers() {
    report(Kind.GRANTED, "#01a", 10);
    register(11);
    view.unregister(11);
    assertThat(view.divertsNewcomers()).isFalse();

    report(Kind.GRANTED, "#01b", 11);

    assertThat(view.divertsNewcomers()).isTrue();
  }

  @Test
  void lateCheckOfASafeRevocationDoesNotUndoAnUnsafeOne() {
    LeaseEvent safe = new LeaseEvent(Kind.REVOKED, "/0", "owner-9", "n1", 9, "");
    view.apply(safe);
    report(Kind.REVOKED, "/0", 9);

    view.revocationChecked(safe, true);
    register(10);
    report(Kind.GRANTED, "#00a", 10);

    assertThat(actions).containsExactly("slot 0");
  }
}
