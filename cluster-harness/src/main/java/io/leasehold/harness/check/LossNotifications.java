package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HistoryHeader.Parameters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * S13: a hold that ends without a release is reported as lost, and no loss is reported for a hold
 * that never existed. L10: the report comes within the callback time limit after the first
 * not-alive sample or the release. S6 checks for duplicate reports.
 *
 * <p>Three events prove a loss if they precede the release: a not-alive sample, a grant to another
 * holder, and a new token for the same holder. A process that died or closed within the time limit
 * is exempt, and time spent paused does not count. A loss may follow a release that was submitted
 * after a close had begun (R65).
 */
final class LossNotifications implements Check {

  private record Proof(long at, Evidence evidence) {}

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      UnsafeEnds unsafe = new UnsafeEnds(history, lease);
      for (int i = 0; i < lease.holds().size(); i++) {
        Hold hold = lease.holds().get(i);
        if (!hold.losses().isEmpty()) {
          findings.checked(Rule.S13, 1);
          checkReported(history, hold, findings);
        } else if (hold.acquire() != null) {
          // After an unsafe end, the holder cannot know of the next grant yet.
          checkUnreported(history, hold, unsafe.includes(i) ? null : lease.successor(i), findings);
        }
      }
    }
  }

  private static void checkUnreported(
      History history, Hold hold, @Nullable Hold successor, Findings findings) {
    Proof proof = proofOfLoss(history, hold, successor);
    if (proof == null || proof.at() >= hold.releaseInvokedAt()) {
      return;
    }
    NodeHistory node = history.nodeOf(hold.handle());
    long reportDeadline =
        node.runningFor(proof.at(), history.header().parameters().callbackNanos());
    boolean excused =
        node.endedAt() <= reportDeadline
            || history.endedAt() <= reportDeadline
            || history.unknownAcquireAfter(hold.handle(), hold.grantedAt()) <= proof.at();
    if (excused) {
      return;
    }
    Rule rule = mayBeLate(history, hold, proof.at(), reportDeadline) ? Rule.L10 : Rule.S13;
    findings.checked(rule, 1);
    List<Evidence> evidence = new ArrayList<>();
    evidence.add(Evidence.grantOf("hold", hold));
    evidence.add(proof.evidence());
    if (hold.release() != null) {
      evidence.add(Evidence.of("release", hold.release()));
    }
    findings.violated(
        rule,
        hold.handle().lease(),
        proof.at(),
        "the loss of token %s was never reported".formatted(hold.token()),
        evidence);
  }

  /** Whether a slow process may have ended before it could call the handler. */
  private static boolean mayBeLate(History history, Hold hold, long lostAt, long reportDeadline) {
    NodeHistory node = history.nodeOf(hold.handle());
    Parameters limits = history.header().parameters();
    return Math.min(node.endedAt(), history.endedAt())
            <= node.runningFor(lostAt, limits.settleNanos() + limits.answerNanos())
        && history.callsOf(hold.handle()).stream()
            .noneMatch(call -> call.isOk() && call.invokedAt() > reportDeadline);
  }

  private static @Nullable Proof proofOfLoss(History history, Hold hold, @Nullable Hold successor) {
    Proof proof = null;
    if (hold.firstFalse() != null) {
      proof = new Proof(hold.firstFalseAt(), Evidence.first("not alive", hold.firstFalse()));
    }
    if (successor != null && (proof == null || successor.provenAt() < proof.at())) {
      long at = Math.max(successor.provenAt(), hold.grantedAt());
      proof = new Proof(at, Evidence.grantOf("next hold", successor));
    }
    long closed = history.nodeOf(hold.handle()).closedAt();
    return proof != null && closed <= proof.at() ? null : proof;
  }

  private static void checkReported(History history, Hold hold, Findings findings) {
    Lost lost = hold.losses().getFirst();
    boolean possible =
        hold.acquire() != null
            || history.callsOf(hold.handle()).stream()
                .anyMatch(call -> call.mayHideAGrant() && call.invokedAt() <= lost.at());
    if (!possible) {
      findings.violated(
          Rule.S13,
          hold.handle().lease(),
          lost.at(),
          "the loss of token %s was reported to an owner that never held it"
              .formatted(hold.token()),
          List.of(Evidence.of("reported", lost)));
    }
    Sample notAlive = hold.firstFalse();
    if (notAlive != null && notAlive.before() < hold.releaseInvokedAt()) {
      checkDelay(history, hold, notAlive, lost, findings);
    } else if (hold.release() != null && hold.grantedAt() <= hold.releaseInvokedAt()) {
      checkAfterRelease(history, hold, hold.release(), lost, findings);
    }
  }

  /**
   * Checks the notification delay of a hold that ended before or during its release call, so
   * possibly for another reason. Only fault-free time counts, because a process has a backlog after
   * a pause.
   */
  private static void checkDelay(
      History history, Hold hold, Sample notAlive, Lost lost, Findings findings) {
    long over = notAlive.after();
    NodeHistory node = history.nodeOf(hold.handle());
    boolean excused =
        node.closedAt() <= over
            || history.unknownAcquireAfter(hold.handle(), hold.grantedAt()) <= over;
    if (excused) {
      return;
    }
    long latest =
        history
            .faultFreeOf(hold.handle().node())
            .after(over, history.header().parameters().callbackNanos());
    findings.checked(Rule.L10, 1);
    if (lost.from() - latest > node.pausedBetween(over, lost.from())) {
      findings.violated(
          Rule.L10,
          hold.handle().lease(),
          lost.at(),
          "the loss of token %s was reported late".formatted(hold.token()),
          List.of(
              Evidence.grantOf("hold", hold),
              Evidence.first("not alive", notAlive),
              Evidence.of("reported", lost)));
    }
  }

  private static void checkAfterRelease(
      History history, Hold hold, Call release, Lost lost, Findings findings) {
    if (hold.providerClosedAt() <= Math.min(release.handedAt(), lost.at())) {
      return; // The close may have ended the hold first, and reports it if no quorum confirms.
    }
    long latest =
        history
            .nodeOf(hold.handle())
            .runningFor(release.invokedAt(), history.header().parameters().callbackNanos());
    findings.checked(Rule.L10, 1);
    if (lost.from() > latest) {
      findings.violated(
          Rule.L10,
          hold.handle().lease(),
          lost.at(),
          "a loss of token %s was reported after it had been released".formatted(hold.token()),
          List.of(
              Evidence.grantOf("hold", hold),
              Evidence.of("release", release),
              Evidence.of("reported", lost)));
    }
  }
}
