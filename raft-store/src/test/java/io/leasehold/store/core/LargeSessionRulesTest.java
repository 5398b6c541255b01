package io.leasehold.store.core;

import static io.leasehold.store.core.Cast.A;
import static io.leasehold.store.core.Cast.B;
import static io.leasehold.store.core.Cast.C;
import static io.leasehold.store.core.Cast.PRINTER;
import static io.leasehold.store.core.Cast.TTL;
import static io.leasehold.store.core.Cast.acquire;
import static io.leasehold.store.core.Cast.granted;
import static io.leasehold.store.core.Cast.queue;
import static io.leasehold.store.core.Cast.released;
import static io.leasehold.store.core.Cast.revoke;
import static io.leasehold.store.core.Cast.sessionEnded;
import static io.leasehold.store.core.Cast.skipped;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Closing, expiring and listing a session in portions. */
final class LargeSessionRulesTest {

  private static final Command ABANDON = new Command.AbandonSession();

  private final Story story = new Story().opened(A, B, C).with(A, acquire("a", 1));

  @Test
  void abandoningTouchesNoLease() {
    Outcome outcome = story.does(A, ABANDON);

    assertThat(outcome.reply().replies()).containsExactly(new Reply.SessionClosed());
    assertThat(outcome.events()).isEmpty();
    assertThat(story.table().lease(PRINTER)).isPresent();
  }

  @Test
  void leaderHandsOverAbandonedLeasesAndThenEndsTheSession() {
    story.with(B, queue("b", 1)).with(A, ABANDON);

    assertThat(expireDue()).containsExactly(released(A, "a", 1), granted(B, "b", 2, 1));
    assertThat(story.table().news(A)).isEmpty();
    assertThat(expireDue()).containsExactly(sessionEnded(A));
  }

  @Test
  void abandonedLeaseCanBeAcquiredImmediatelyEvenIfRevoked() {
    story.with(C, revoke(1)).with(A, ABANDON);

    assertThat(story.does(B, acquire("b", 1)).events())
        .containsExactly(released(A, "a", 1), granted(B, "b", 2, 1));
  }

  @Test
  void closedSessionIsGrantedNothingEvenWithTheLongestTtl() {
    story.with(B, new Command.Acquire(PRINTER, "b", LeaseRules.TTL_NANOS_MAX, 1, true, false));
    story.with(B, ABANDON);

    assertThat(story.does(A, Cast.release(1)).events())
        .containsExactly(released(A, "a", 1), skipped(B, "b", 1));
  }

  @Test
  void closedSessionIsNeverRenewed() {
    story.with(A, ABANDON);

    assertThat(story.repeats(A, ABANDON).reply().status())
        .isEqualTo(BatchReply.Status.SESSION_UNKNOWN);
    assertThat(story.does(A).reply().status()).isEqualTo(BatchReply.Status.SESSION_UNKNOWN);
    assertThat(story.table().session(A).orElseThrow().renewedAt(5).isClosed()).isTrue();
    assertThat(story.table().session(B).orElseThrow().renewedAt(5).renewedNanos()).isEqualTo(5);
  }

  @Test
  void abandoningMustBeTheOnlyCommand() {
    Outcome outcome = story.does(A, ABANDON, Cast.confirm(1));

    assertThat(outcome.reply().replies().get(0)).isInstanceOf(Reply.Refused.class);
    assertThat(expireDue()).isEmpty();
  }

  @Test
  void largeSessionDoesNotDelayTheExpiryOfOthers() {
    for (int i = 2; i < 20; i++) {
      story.with(A, named("lease-" + i, i));
    }
    story.with(C, named("small", 1));

    assertThat(Expiry.due(story.table(), TTL, 4))
        .hasSizeLessThanOrEqualTo(4)
        .contains(new Command.Expire("small", C, 1));
  }

  @Test
  void droppedEventsStillConcernTheirSession() {
    Story narrow = new Story(new Limits(10, 10, 10, 10, 1)).opened(A, B);
    narrow.with(A, acquire("a", 1)).with(B, queue("b", 1));

    assertThat(narrow.does(A, Cast.release(1), revoke(2)).concernsOthers()).isTrue();
  }

  @Test
  void claimsAreListedInPages() {
    story.with(B, named("first", 1), queue("b", 2), named("third", 3));
    List<HeldLease> leases = List.copyOf(story.table().view().leases().values());

    ClaimPage first = ClaimPage.select(leases, B, Optional.empty(), 2);
    ClaimPage last = ClaimPage.select(leases, B, first.next(), 2);

    assertThat(first.held())
        .isEqualTo(new Reply.Held(List.of(new Reply.Hold("first", "x", 2, 1)), List.of(2L)));
    assertThat(last.held())
        .isEqualTo(new Reply.Held(List.of(new Reply.Hold("third", "x", 3, 3)), List.of()));
    assertThat(last.next()).isEmpty();
  }

  private List<Event> expireDue() {
    return story.apply(Batch.ofStore(Expiry.due(story.table(), 0, 10))).events();
  }

  private static Command named(String name, long id) {
    return new Command.Acquire(name, "x", TTL, id, false, false);
  }
}
