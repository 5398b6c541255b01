package io.leasehold.store.core;

import static io.leasehold.store.core.TestData.A;
import static io.leasehold.store.core.TestData.B;
import static io.leasehold.store.core.TestData.C;
import static io.leasehold.store.core.TestData.acquire;
import static io.leasehold.store.core.TestData.granted;
import static io.leasehold.store.core.TestData.queue;
import static io.leasehold.store.core.TestData.reclaim;
import static io.leasehold.store.core.TestData.release;
import static io.leasehold.store.core.TestData.revoke;
import static io.leasehold.store.core.TestData.revoked;
import static io.leasehold.store.core.TestData.takenOver;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries with the batches of several sessions. */
final class CombinedRulesTest {

  private static final Limits LIMITS = new Limits(3, 10, 10, 10, 1, 100);

  private static final Command CLOSE = new Command.CloseSession();

  private final Scenario scenario = new Scenario(LIMITS).opened(A, B, C);

  @Test
  void replyReportsAHandOverByALaterBatch() {
    scenario.send(A, acquire("a", 1));

    EntryOutcome outcome = apply(batch(B, queue("b", 1)), batch(A, release(1)));

    BatchReply waiter = outcome.replies().getFirst();
    assertThat(waiter.replies()).containsExactly(new Reply.Queued());
    assertThat(waiter.news()).containsExactly(granted(B, "b", 2, 1));
    assertThat(waiter.heldDigest()).isEqualTo(Session.digestWith(0, 2));
    assertThat(outcome.concernsOthers()).isFalse();
    assertThat(scenario.apply(batch(B, queue("b", 1))).reply()).isEqualTo(waiter);
  }

  @Test
  void replyDoesNotConfirmAGrantThatALaterBatchEnded() {
    BatchReply first =
        apply(batch(A, acquire("a", 1)), batch(B, reclaim("a", 1))).replies().getFirst();

    assertThat(first.news()).containsExactly(takenOver(A, "a", 1, B, "a"));
    assertThat(first.heldDigest()).isZero();
  }

  @Test
  void eventsDeliveredWithinTheirEntryAreExemptFromThePendingEventLimit() {
    scenario.with(A, acquire("a", 1)).with(B, queue("b", 1));

    BatchReply last = apply(batch(A, release(1)), batch(C, revoke(2)), batch(B)).replies().get(2);

    assertThat(last.news()).containsExactly(granted(B, "b", 2, 1), revoked(B, "b", 2, false));
    assertThat(last.newsLost()).isFalse();
  }

  @Test
  void sessionsAreRenewedBeforeAnyCommandRuns() {
    scenario.with(A, acquire("a", 1)).at(10_000);

    assertThat(apply(batch(B, acquire("b", 1)), batch(A)).replies().getFirst().replies())
        .containsExactly(new Reply.HeldByOther(TestData.holder(A, "a"), 1));
  }

  @Test
  void duplicateKeepsItsOldReplyAndItsEventsStayPending() {
    scenario.send(A, acquire("a", 1));
    BatchReply original = scenario.apply(batch(B, queue("b", 1))).reply();

    EntryOutcome outcome = apply(batch(B, queue("b", 1)), batch(A, release(1)));

    assertThat(outcome.replies().getFirst()).isEqualTo(original);
    assertThat(scenario.table().news(B)).containsExactly(granted(B, "b", 2, 1));
    assertThat(outcome.concernsOthers()).isTrue();
  }

  @Test
  void rejectedBatchesDoNotAffectTheOthers() {
    Batch oversized = batch(A, release(1), release(2), release(3), release(4));

    EntryOutcome outcome = apply(oversized, batch(new SessionId(9, 9)), batch(B, acquire("b", 1)));

    assertThat(outcome.replies())
        .extracting(BatchReply::status)
        .containsExactly(
            BatchReply.Status.REFUSED,
            BatchReply.Status.SESSION_UNKNOWN,
            BatchReply.Status.APPLIED);
    assertThat(outcome.events()).containsExactly(granted(B, "b", 1, 1));
  }

  @Test
  void tokenFloorAppliesOnceToTheWholeEntry() {
    List<Batch> batches = List.of(batch(A, acquire("a", 1)), batch(B, reclaim("a", 1)));

    assertThat(
            new LeaseMachine(LIMITS)
                .applyAll(scenario.table(), batches, new Entry(4, 3, 0, 3, 70))
                .replies())
        .flatExtracting(BatchReply::replies)
        .containsExactly(new Reply.Granted(71), new Reply.Granted(72));
  }

  @Test
  void closePassesOnALeaseThatAnEarlierCloseHandedOver() {
    scenario.with(A, acquire("a", 1)).with(B, queue("b", 1)).with(C, queue("c", 1));

    EntryOutcome outcome = apply(batch(C), batch(A, CLOSE), batch(B, CLOSE));

    assertThat(outcome.replies().getFirst().news()).containsExactly(granted(C, "c", 3, 1));
    assertThat(scenario.table().sessions()).extracting(Session::id).containsExactly(C);
  }

  @Test
  void closeAbandonsItsSessionOnceTheEntryHasEndedAFullBatchOfClaims() {
    for (int i = 0; i < LIMITS.commandsPerBatch(); i++) {
      scenario.send(A, new Command.Acquire("other" + i, "a", 1_000_000_000, 1, false, false));
    }
    scenario.send(B, acquire("b", 1));

    EntryOutcome outcome = apply(batch(A, CLOSE), batch(B, CLOSE));

    assertThat(outcome.replies().getLast()).isEqualTo(outcome.replies().getFirst());
    assertThat(scenario.table().session(A)).isEmpty();
    assertThat(scenario.table().session(B).orElseThrow().isClosed()).isTrue();
    assertThat(scenario.apply(batch(B, CLOSE)).reply().status())
        .isEqualTo(BatchReply.Status.SESSION_UNKNOWN);
    assertThat(apply(batch(C, acquire("c", 1))).replies().getFirst().replies())
        .containsExactly(new Reply.Granted(5));
  }

  @Test
  void sessionMayAppearOnlyOnce() {
    assertThatThrownBy(() -> apply(batch(A), batch(A))).hasMessageContaining("two batches");
  }

  private static Batch batch(SessionId session, Command... commands) {
    return Batch.of(session, 100, List.of(commands));
  }

  private EntryOutcome apply(Batch... batches) {
    Entry entry = scenario.nextEntry();
    StoreState before = scenario.table().state();
    EntryOutcome outcome =
        new LeaseMachine(LIMITS).applyAll(scenario.table(), List.of(batches), entry);
    scenario.table().write(outcome.changes(), entry.term(), entry.index());
    Invariants.check(before, scenario.table());
    return outcome;
  }
}
