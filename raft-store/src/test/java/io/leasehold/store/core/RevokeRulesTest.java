package io.leasehold.store.core;

import static io.leasehold.store.core.TestData.A;
import static io.leasehold.store.core.TestData.B;
import static io.leasehold.store.core.TestData.C;
import static io.leasehold.store.core.TestData.PRINTER;
import static io.leasehold.store.core.TestData.acquire;
import static io.leasehold.store.core.TestData.claim;
import static io.leasehold.store.core.TestData.confirm;
import static io.leasehold.store.core.TestData.granted;
import static io.leasehold.store.core.TestData.holder;
import static io.leasehold.store.core.TestData.leave;
import static io.leasehold.store.core.TestData.millis;
import static io.leasehold.store.core.TestData.queue;
import static io.leasehold.store.core.TestData.release;
import static io.leasehold.store.core.TestData.released;
import static io.leasehold.store.core.TestData.revoke;
import static io.leasehold.store.core.TestData.revokeUnsafely;
import static io.leasehold.store.core.TestData.revoked;
import static io.leasehold.store.core.TestData.takenOver;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The commands that identify a grant by its token: revoke, release and confirm. */
final class RevokeRulesTest {

  private static Scenario scenario() {
    return new Scenario().opened(A, B, C);
  }

  static Stream<Arguments> commands() {
    return Stream.of(
        argumentSet(
            "the holder releases",
            scenario().with(A, acquire("a", 1)),
            A,
            release(1),
            new Reply.Released(1),
            List.of(released(A, "a", 1))),
        argumentSet(
            "another session does not release",
            scenario().with(A, acquire("a", 1)),
            B,
            release(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "an earlier token does not release",
            scenario().with(A, acquire("a", 1)).with(A, acquire("a", 2)),
            A,
            release(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "a free lease is not released",
            scenario(),
            A,
            release(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "a revoked hold is released by its holder",
            scenario().with(A, acquire("a", 1)).with(B, revoke(1)),
            A,
            release(1),
            new Reply.Released(1),
            List.of(released(A, "a", 1))),
        argumentSet(
            "a revoked hold is released when its holder leaves",
            scenario().with(A, acquire("a", 1)).with(B, revoke(1)),
            A,
            leave(1),
            new Reply.Released(1),
            List.of(released(A, "a", 1))),
        argumentSet(
            "the holder is confirmed",
            scenario().with(A, acquire("a", 1)),
            A,
            confirm(1),
            new Reply.Confirmed(),
            List.of()),
        argumentSet(
            "another session is not confirmed",
            scenario().with(A, acquire("a", 1)),
            B,
            confirm(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "another token is not confirmed",
            scenario().with(A, acquire("a", 1)),
            A,
            confirm(2),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "a free lease is not confirmed",
            scenario(),
            A,
            confirm(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "a revoked hold is not confirmed",
            scenario().with(A, acquire("a", 1)).with(B, revoke(1)),
            A,
            confirm(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "a confirmation renews",
            scenario().with(A, acquire("a", 1)).at(9_999).with(A, confirm(1)).at(19_998),
            B,
            acquire("b", 1),
            new Reply.HeldByOther(holder(A, "a"), 1),
            List.of()),
        argumentSet(
            "a hold is revoked",
            scenario().with(A, acquire("a", 1)),
            B,
            revoke(1),
            new Reply.Revoked(),
            List.of(revoked(A, "a", 1, false))),
        argumentSet(
            "a hold is revoked once",
            scenario().with(A, acquire("a", 1)).with(B, revoke(1)),
            C,
            revoke(1),
            new Reply.Revoked(),
            List.of()),
        argumentSet(
            "another token is not revoked",
            scenario().with(A, acquire("a", 1)).with(A, acquire("a", 2)),
            B,
            revoke(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "a free lease is not revoked",
            scenario(),
            B,
            revoke(1),
            new Reply.NotHeld(),
            List.of()),
        argumentSet(
            "a long reason is refused",
            scenario().with(A, acquire("a", 1)),
            B,
            new Command.Revoke(PRINTER, 1, "r".repeat(1_001), false),
            new Reply.Refused("a reason has at most 1000 characters"),
            List.of()),
        argumentSet(
            "a revoked hold keeps others out until its expiry",
            scenario().with(A, acquire("a", 1)).with(B, revoke(1)).at(9_999).with(A),
            C,
            acquire("c", 1),
            new Reply.HeldByOther(holder(A, "a"), 1),
            List.of()),
        argumentSet(
            "a revoked hold can be taken over at its expiry although it was renewed",
            scenario().with(A, acquire("a", 1)).with(B, revoke(1)).at(9_999).with(A).at(10_000),
            C,
            acquire("c", 1),
            new Reply.Granted(2),
            List.of(takenOver(A, "a", 1, C, "c"), granted(C, "c", 2, 1))),
        argumentSet(
            "an unsafe revocation frees the lease",
            scenario().with(A, acquire("a", 1)),
            B,
            revokeUnsafely(1),
            new Reply.Revoked(),
            List.of(revoked(A, "a", 1, true))),
        argumentSet(
            "an unsafe revocation hands over",
            scenario().with(A, acquire("a", 1)).with(C, queue("c", 1)),
            B,
            revokeUnsafely(1),
            new Reply.Revoked(),
            List.of(revoked(A, "a", 1, true), granted(C, "c", 2, 1))),
        argumentSet(
            "an unsafe revocation frees an already revoked lease",
            scenario().with(A, acquire("a", 1)).with(B, revoke(1)),
            B,
            revokeUnsafely(1),
            new Reply.Revoked(),
            List.of(revoked(A, "a", 1, true))));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void commandProducesTheExpectedReplyAndEvents(
      Scenario scenario, SessionId session, Command command, Reply reply, List<Event> events) {
    Outcome outcome = scenario.send(session, command);

    assertThat(outcome.reply().replies()).containsExactly(reply);
    assertThat(outcome.events()).isEqualTo(events);
  }

  @Test
  void revocationProducesTheExpectedReplyChangesAndEvents() {
    Scenario scenario = new Scenario().opened(A, B).at(1_000).with(A, acquire("a", 1)).at(2_000);

    Outcome outcome = scenario.send(B, revoke(1));

    BatchReply reply =
        new BatchReply(
            BatchReply.Status.APPLIED, 4, List.of(), false, List.of(new Reply.Revoked()), 0);
    assertThat(outcome)
        .isEqualTo(
            new Outcome(
                reply,
                List.of(
                    new Change.PutState(new StoreState(millis(2_000), 1, 2, 2, 1)),
                    new Change.PutLease(TestData.held(A, "a", 1, 1).revokedUntil(millis(11_000))),
                    new Change.PutRevoked(claim(A, 1), millis(11_000)),
                    new Change.PutNews(A, List.of(revoked(A, "a", 1, false))),
                    new Change.PutSession(
                        new Session(
                            B, "node-b", TestData.SESSION_TTL, 2, millis(2_000), 3, 0, false)),
                    new Change.PutSession(
                        new Session(
                            A, "node-a", TestData.SESSION_TTL, 1, millis(1_000), 2, 0, false)),
                    new Change.PutLastReply(B, reply)),
                List.of(revoked(A, "a", 1, false))));
  }

  @Test
  void reasonOfTheMaximumLengthIsAccepted() {
    Scenario scenario = scenario().with(A, acquire("a", 1));

    Outcome outcome = scenario.send(B, new Command.Revoke(PRINTER, 1, "r".repeat(1_000), false));

    assertThat(outcome.reply().replies()).containsExactly(new Reply.Revoked());
  }

  @Test
  void sessionThatRevokesItsOwnLeaseReceivesTheEvent() {
    Scenario scenario = scenario().with(A, acquire("a", 1));

    Outcome outcome = scenario.send(A, revoke(1));

    assertThat(outcome.reply().news()).containsExactly(revoked(A, "a", 1, false));
    assertThat(outcome.reply().heldDigest()).isZero();
  }

  @Test
  void reconcileListsHoldsAndWaitersButNotRevokedLeases() {
    Scenario scenario = scenario().with(A, acquire("a", 1), lease("second", 2), lease("third", 3));
    scenario.with(B, lease("fourth", 1)).with(C, new Command.Revoke("second", 2, "why", false));
    scenario.with(A, new Command.Acquire("fourth", "a", TestData.TTL, 4, true, false));

    Outcome outcome =
        scenario.send(A, new Command.Reconcile(), release(1), new Command.Reconcile());

    Reply.Hold printer = new Reply.Hold(PRINTER, "a", 1, 1);
    Reply.Hold third = new Reply.Hold("third", "a", 3, 3);
    assertThat(outcome.reply().replies())
        .containsExactly(
            new Reply.Held(List.of(printer, third), List.of(4L)),
            new Reply.Released(1),
            new Reply.Held(List.of(third), List.of(4L)));
  }

  private static Command lease(String name, long acquisitionId) {
    return new Command.Acquire(name, "a", TestData.TTL, acquisitionId, false, false);
  }
}
