package io.leasehold.store.core;

import static io.leasehold.store.core.TestData.A;
import static io.leasehold.store.core.TestData.B;
import static io.leasehold.store.core.TestData.C;
import static io.leasehold.store.core.TestData.PRINTER;
import static io.leasehold.store.core.TestData.TTL;
import static io.leasehold.store.core.TestData.acquire;
import static io.leasehold.store.core.TestData.granted;
import static io.leasehold.store.core.TestData.queue;
import static io.leasehold.store.core.TestData.released;
import static io.leasehold.store.core.TestData.revoke;
import static io.leasehold.store.core.TestData.sessionEnded;
import static io.leasehold.store.core.TestData.skipped;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Closing, expiring and listing a session in portions. */
final class LargeSessionRulesTest {

  private static final Command ABANDON = new Command.AbandonSession();

  private final Scenario scenario = new Scenario().opened(A, B, C).with(A, acquire("a", 1));

  @Test
  void abandoningTouchesNoLease() {
    Outcome outcome = scenario.send(A, ABANDON);

    assertThat(outcome.reply().replies()).containsExactly(new Reply.SessionClosed());
    assertThat(outcome.events()).isEmpty();
    assertThat(scenario.table().lease(PRINTER)).isPresent();
  }

  @Test
  void leaderHandsOverAbandonedLeasesAndThenEndsTheSession() {
    scenario.with(B, queue("b", 1)).with(A, ABANDON);

    assertThat(expireDue()).containsExactly(released(A, "a", 1), granted(B, "b", 2, 1));
    assertThat(scenario.table().news(A)).isEmpty();
    assertThat(expireDue()).containsExactly(sessionEnded(A));
  }

  @Test
  void abandonedLeaseCanBeAcquiredImmediatelyEvenIfRevoked() {
    scenario.with(C, revoke(1)).with(A, ABANDON);

    assertThat(scenario.send(B, acquire("b", 1)).events())
        .containsExactly(released(A, "a", 1), granted(B, "b", 2, 1));
  }

  @Test
  void closedSessionIsGrantedNothingEvenWithTheLongestTtl() {
    scenario.with(B, new Command.Acquire(PRINTER, "b", LeaseRules.TTL_NANOS_MAX, 1, true, false));
    scenario.with(B, ABANDON);

    assertThat(scenario.send(A, TestData.release(1)).events())
        .containsExactly(released(A, "a", 1), skipped(B, "b", 1));
  }

  @Test
  void closedSessionIsNeverRenewed() {
    scenario.with(A, ABANDON);

    assertThat(scenario.resend(A, ABANDON).reply().status())
        .isEqualTo(BatchReply.Status.SESSION_UNKNOWN);
    assertThat(scenario.send(A).reply().status()).isEqualTo(BatchReply.Status.SESSION_UNKNOWN);
    assertThat(scenario.table().session(A).orElseThrow().renewedAt(5).isClosed()).isTrue();
    assertThat(scenario.table().session(B).orElseThrow().renewedAt(5).renewedNanos()).isEqualTo(5);
  }

  @Test
  void abandoningMustBeTheOnlyCommand() {
    Outcome outcome = scenario.send(A, ABANDON, TestData.confirm(1));

    assertThat(outcome.reply().replies().getFirst()).isInstanceOf(Reply.Refused.class);
    assertThat(expireDue()).isEmpty();
  }

  @Test
  void largeSessionDoesNotDelayTheExpiryOfOthers() {
    for (int i = 2; i < 20; i++) {
      scenario.with(A, named("lease-" + i, i));
    }
    scenario.with(C, named("small", 1));

    assertThat(Expiry.due(scenario.table(), TTL, 4))
        .hasSizeLessThanOrEqualTo(4)
        .contains(new Command.Expire("small", C, 1));
  }

  @Test
  void outcomeAffectsAnotherSessionEvenIfThatSessionsEventsOverflow() {
    Scenario narrow = new Scenario(new Limits(10, 10, 10, 10, 1, 100)).opened(A, B);
    narrow.with(A, acquire("a", 1)).with(B, queue("b", 1));

    assertThat(Scenario.concernsOthers(narrow.send(A, TestData.release(1), revoke(2)))).isTrue();
  }

  @Test
  void claimsAreListedInPages() {
    scenario.with(B, named("first", 1), queue("b", 2), named("third", 3));
    List<HeldLease> leases = List.copyOf(scenario.table().view().leases().values());

    ClaimPage first = ClaimPages.select(leases, B, Optional.empty(), 2);
    ClaimPage last = ClaimPages.select(leases, B, first.next(), 2);

    assertThat(first.held())
        .isEqualTo(new Reply.Held(List.of(new Reply.Hold("first", "x", 2, 1)), List.of(2L)));
    assertThat(last.held())
        .isEqualTo(new Reply.Held(List.of(new Reply.Hold("third", "x", 3, 3)), List.of()));
    assertThat(last.next()).isEmpty();
  }

  private List<Event> expireDue() {
    return scenario.apply(Batch.ofStore(Expiry.due(scenario.table(), 0, 10))).events();
  }

  private static Command named(String name, long id) {
    return new Command.Acquire(name, "x", TTL, id, false, false);
  }
}
