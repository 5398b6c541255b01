package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.held;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryReader;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A release proves nothing once its provider has begun to close. Every other release does. */
final class ReleaseDuringCloseTest {

  private static final long BEFORE_THE_RELEASE = 90;
  private static final long DURING_THE_RELEASE = 105;
  private static final long AFTER_THE_RELEASE = 120;

  /** The release succeeds, but the store keeps the grant until it expires. */
  private static HistoryBuilder keptAfterRelease(Handle holder) {
    return new HistoryBuilder()
        .granted(holder, 10, 20, 7)
        .alive(holder, 7, 30)
        .released(holder, 100, 110)
        .refused(B, 500, 510)
        .and(new Read(nanos(610), nanos(600), B, 7))
        .observed(HistoryBuilder.C, 1_100, Kind.EXPIRED, holder, 7)
        .granted(B, 1_200, 1_210, 8);
  }

  private static Set<Rule> violatedIfClosedAt(long at, HistoryBuilder history) {
    return history.life("n1", 1, at, Life.Step.CLOSE).violatedRulesAt(4_000);
  }

  private static HistoryBuilder lostAfterRelease() {
    return held().alive(A, 7, 30).released(A, 100, 110).lost(A, 7, 700, Reason.CLOSED);
  }

  /** Three real members: n1 released two leases 0.5 s into a close that had no quorum. */
  @Test
  void savedHistoryPassesOnlyBecauseOfItsClose() throws Exception {
    List<HistoryEvent> events = new ArrayList<>();
    HistoryHeader header =
        HistoryReader.read(Histories.recorded("release-during-close"), events::add);

    assertThat(HistoryChecker.check(header, events).verdict().violations()).isEmpty();

    events.replaceAll(event ->
        event instanceof Life life && life.node().equals("n1")
            ? new Life(life.at() + nanos(1_000), life.node(), life.run(), life.step())
            : event);
    assertThat(HistoryChecker.check(header, events).verdict().violations())
        .extracting(Violation::rule)
        .containsExactlyInAnyOrder(Rule.S9, Rule.LIN, Rule.L10);
  }

  @Test
  void grantMayOutlastAReleaseDuringAClose() {
    assertThat(violatedIfClosedAt(BEFORE_THE_RELEASE, keptAfterRelease(A))).isEmpty();
  }

  @Test
  void grantMayOutlastARemoteClientsReleaseDuringItsClose() {
    assertThat(violatedIfClosedAt(BEFORE_THE_RELEASE, keptAfterRelease(A).clients("n1"))).isEmpty();
  }

  /** The close of a large session completes the queued releases before it has ended the grants. */
  @Test
  void grantMayOutlastAReleaseThatWasInFlightWhenTheCloseBegan() {
    assertThat(violatedIfClosedAt(DURING_THE_RELEASE, keptAfterRelease(A))).isEmpty();
  }

  @Test
  void grantMustNotOutlastAReleaseBeforeTheClose() {
    assertThat(violatedIfClosedAt(AFTER_THE_RELEASE, keptAfterRelease(A)))
        .containsExactlyInAnyOrder(Rule.S9, Rule.S24, Rule.LIN);
  }

  @Test
  void closeOfAnotherProcessExemptsNoRelease() {
    HistoryBuilder history =
        keptAfterRelease(A).life("n1", 0, 0, Life.Step.CLOSE).life("n3", 1, 90, Life.Step.CLOSE);

    assertThat(history.violatedRulesAt(4_000)).contains(Rule.S9, Rule.S24, Rule.LIN);
  }

  @Test
  void closeExemptsNoReleaseOverHttp() {
    Handle overHttp = new Handle("n1", 1, HttpOwners.name("n1", 0), "printer");

    assertThat(violatedIfClosedAt(BEFORE_THE_RELEASE, keptAfterRelease(overHttp)))
        .containsExactlyInAnyOrder(Rule.S9, Rule.S24, Rule.LIN);
  }

  @Test
  void lossMayFollowAReleaseDuringAClose() {
    assertThat(violatedIfClosedAt(BEFORE_THE_RELEASE, lostAfterRelease())).isEmpty();
  }

  /** The invocation is recorded before the call, which the close can still overtake. */
  @Test
  void lossMayFollowAReleaseThatWasSubmittedAfterTheCloseBegan() {
    assertThat(violatedIfClosedAt(101, lostAfterRelease())).isEmpty();
  }

  @Test
  void lossMustNotFollowAReleaseThatWasSubmittedBeforeTheClose() {
    assertThat(violatedIfClosedAt(DURING_THE_RELEASE, lostAfterRelease()))
        .containsExactly(Rule.L10);
    assertThat(violatedIfClosedAt(AFTER_THE_RELEASE, lostAfterRelease())).containsExactly(Rule.L10);
  }

  @Test
  void holdMustNotBeAliveAfterAReleaseDuringAClose() {
    assertThat(violatedIfClosedAt(BEFORE_THE_RELEASE, keptAfterRelease(A).alive(A, 7, 200)))
        .containsExactly(Rule.S7);
  }
}
