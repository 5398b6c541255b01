package io.leasehold.store.core;

import static io.leasehold.store.core.TestData.A;
import static io.leasehold.store.core.TestData.B;
import static io.leasehold.store.core.TestData.C;
import static io.leasehold.store.core.TestData.PRINTER;
import static io.leasehold.store.core.TestData.TTL;
import static io.leasehold.store.core.TestData.acquire;
import static io.leasehold.store.core.TestData.claim;
import static io.leasehold.store.core.TestData.granted;
import static io.leasehold.store.core.TestData.held;
import static io.leasehold.store.core.TestData.holder;
import static io.leasehold.store.core.TestData.leave;
import static io.leasehold.store.core.TestData.millis;
import static io.leasehold.store.core.TestData.queue;
import static io.leasehold.store.core.TestData.release;
import static io.leasehold.store.core.TestData.released;
import static io.leasehold.store.core.TestData.skipped;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class QueueRulesTest {

  private static Scenario scenario() {
    return new Scenario().opened(A, B, C);
  }

  @Test
  void handOverProducesTheExpectedReplyChangesAndEvents() {
    Scenario scenario =
        scenario().with(A, acquire("a", 1)).at(1_000).with(B, queue("b", 1)).at(2_000);

    Outcome outcome = scenario.send(A, release(1));

    BatchReply reply =
        new BatchReply(
            BatchReply.Status.APPLIED, 6, List.of(), false, List.of(new Reply.Released(1)), 0);
    Event granted = granted(B, "b", 2, 1);
    assertThat(outcome)
        .isEqualTo(
            new Outcome(
                reply,
                List.of(
                    new Change.PutState(new StoreState(millis(2_000), 2, 3, 3, 1)),
                    new Change.PutLease(held(B, "b", 2, 1)),
                    new Change.RemoveClaim(claim(A, 1)),
                    new Change.PutClaim(claim(B, 1)),
                    new Change.PutNews(B, List.of(granted)),
                    new Change.PutSession(
                        new Session(
                            A, "node-a", TestData.SESSION_TTL, 1, millis(2_000), 3, 0, false)),
                    new Change.PutSession(
                        new Session(
                            B,
                            "node-b",
                            TestData.SESSION_TTL,
                            2,
                            millis(1_000),
                            3,
                            Session.digestWith(0, 2),
                            false)),
                    new Change.PutLastReply(A, reply)),
                List.of(released(A, "a", 1), granted)));
  }

  @Test
  void waitersAreGrantedInArrivalOrder() {
    Scenario scenario = bWaitsForA().with(C, queue("c", 1));

    Outcome first = scenario.send(A, release(1));
    Outcome second = scenario.send(B, release(2));
    Outcome third = scenario.send(C, release(3));

    assertThat(first.events()).contains(granted(B, "b", 2, 1));
    assertThat(second.events()).contains(granted(C, "c", 3, 1));
    assertThat(third.events()).containsExactly(released(C, "c", 3));
    assertThat(scenario.table().leases()).isEmpty();
  }

  @Test
  void handOverIsReportedInTheWaitersNextReply() {
    Scenario scenario = bWaitsForA().with(A, release(1));

    Outcome outcome = scenario.send(B);

    assertThat(outcome.reply().news()).containsExactly(granted(B, "b", 2, 1));
    assertThat(outcome.reply().heldDigest()).isEqualTo(Session.digestWith(0, 2));
    assertThat(scenario.table().news(B)).isEmpty();
  }

  @Test
  void handOverWithinASessionIsReportedInTheSameReply() {
    Scenario scenario = scenario().with(A, acquire("a", 1), queue("b", 2));

    Outcome outcome = scenario.send(A, release(1));

    assertThat(outcome.reply().replies()).containsExactly(new Reply.Released(1));
    assertThat(outcome.reply().news()).containsExactly(granted(A, "b", 2, 2));
  }

  @Test
  void expiredWaitersAreSkipped() {
    Scenario scenario = scenario().with(A, acquire("a", 1));
    scenario.with(B, new Command.Acquire(PRINTER, "b", millis(4_000), 1, true, false));
    scenario.with(C, new Command.Acquire(PRINTER, "c", millis(4_001), 1, true, false));

    Outcome outcome = scenario.at(4_000).send(A, release(1));

    assertThat(outcome.events())
        .containsExactly(
            released(A, "a", 1),
            skipped(B, "b", 1),
            new Event.Granted(PRINTER, holder(C, "c"), 2, millis(4_001), 1));
    assertThat(scenario.table().news(B)).containsExactly(skipped(B, "b", 1));
  }

  @Test
  void releaseFreesTheLeaseIfAllWaitersHaveExpired() {
    Scenario scenario = bWaitsForA().at(9_999).with(A);

    Outcome outcome = scenario.at(10_000).send(A, release(1));

    assertThat(outcome.events()).containsExactly(released(A, "a", 1), skipped(B, "b", 1));
    assertThat(scenario.table().lease(PRINTER)).isEmpty();
  }

  @Test
  void repeatedAcquireKeepsItsQueuePosition() {
    Scenario scenario = bWaitsForA().with(C, queue("c", 1));

    Outcome outcome = scenario.send(B, queue("b", 1));

    assertThat(outcome.reply().replies()).containsExactly(new Reply.Queued());
    assertThat(queueOf(scenario))
        .containsExactly(
            new Waiter(holder(B, "b"), TTL, 1, ""), new Waiter(holder(C, "c"), TTL, 1, ""));
  }

  @Test
  void laterAcquireMovesAWaiterToTheEndOfTheQueue() {
    Scenario scenario = bWaitsForA().with(C, queue("c", 1));

    scenario.with(B, queue("b", 2));

    assertThat(queueOf(scenario))
        .containsExactly(
            new Waiter(holder(C, "c"), TTL, 1, ""), new Waiter(holder(B, "b"), TTL, 2, ""));
  }

  @Test
  void laterNonWaitingAcquireRemovesTheWaiter() {
    Scenario scenario = bWaitsForA();

    Outcome outcome = scenario.send(B, acquire("b", 2));

    assertThat(outcome.reply().replies()).containsExactly(new Reply.HeldByOther(holder(A, "a"), 1));
    assertThat(queueOf(scenario)).isEmpty();
  }

  @Test
  void anEarlierAcquireOfAWaiterHasNoEffect() {
    Scenario scenario = scenario().with(A, acquire("a", 1)).with(B, queue("b", 2));

    Outcome outcome = scenario.send(B, queue("b", 1));

    assertThat(outcome.reply().replies())
        .containsExactly(new Reply.Refused("a later acquire of the same holder waits"));
    assertThat(queueOf(scenario)).containsExactly(new Waiter(holder(B, "b"), TTL, 2, ""));
  }

  @Test
  void fullQueueRejectsANewWaiter() {
    Scenario scenario =
        new Scenario(new Limits(10, 1, 10, 10, 10, 100))
            .opened(A, B, C)
            .with(A, acquire("a", 1))
            .with(B, queue("b", 1));

    Outcome more = scenario.send(C, queue("c", 1));
    Outcome again = scenario.send(B, queue("b", 2));

    assertThat(more.reply().replies())
        .containsExactly(new Reply.Refused("the lease has its limit of 1 waiters"));
    assertThat(again.reply().replies()).containsExactly(new Reply.Queued());
    assertThat(queueOf(scenario)).containsExactly(new Waiter(holder(B, "b"), TTL, 2, ""));
  }

  @Test
  void leaveRemovesTheWaiter() {
    Scenario scenario = scenario().with(A, acquire("a", 1)).with(B, queue("b", 1), queue("c", 2));

    Outcome outcome = scenario.send(B, leave(1));

    assertThat(outcome.reply().replies()).containsExactly(new Reply.Left());
    assertThat(outcome.events()).isEmpty();
    assertThat(queueOf(scenario)).containsExactly(new Waiter(holder(B, "c"), TTL, 2, ""));
  }

  @Test
  void leaveAfterTheGrantReleasesTheLease() {
    Scenario scenario = bWaitsForA().with(A, release(1));

    Outcome outcome = scenario.send(B, leave(1));

    assertThat(outcome.reply().replies()).containsExactly(new Reply.Released(2));
    assertThat(outcome.reply().news()).containsExactly(granted(B, "b", 2, 1));
    assertThat(outcome.reply().heldDigest()).isZero();
    assertThat(scenario.table().leases()).isEmpty();
  }

  @Test
  void leaveWithoutAMatchingAcquireHasNoEffect() {
    Scenario scenario = bWaitsForA();

    Outcome others = scenario.send(C, leave(1));
    Outcome another = scenario.send(B, leave(2));
    Outcome free = scenario.send(B, new Command.Leave("other", 1));

    for (Outcome outcome : List.of(others, another, free)) {
      assertThat(outcome.reply().replies()).containsExactly(new Reply.NotHeld());
      assertThat(outcome.events()).isEmpty();
    }
    assertThat(queueOf(scenario)).containsExactly(new Waiter(holder(B, "b"), TTL, 1, ""));
  }

  private static Scenario bWaitsForA() {
    return scenario().with(A, acquire("a", 1)).with(B, queue("b", 1));
  }

  private static List<Waiter> queueOf(Scenario scenario) {
    return scenario.table().lease(PRINTER).orElseThrow().queue();
  }
}
