package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.check.history.HistoryEvent.Sample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * S3: tokens and acquisitions correspond one to one. A token never has two holders, is never
 * granted again after its hold ended, and never appears without an acquire.
 */
final class TokenIdentity implements Check {

  @Override
  public void check(History history, Findings findings) {
    Map<Long, Hold> byToken = new HashMap<>();
    Map<String, Hold> byAcquisition = new HashMap<>();
    for (LeaseHistory lease : history.leases()) {
      findings.checked(Rule.S3, lease.holds().size());
      for (Hold hold : lease.holds()) {
        Hold other = byToken.putIfAbsent(hold.token(), hold);
        if (other != null) {
          violated(findings, "two holders have token " + hold.token(), other, hold);
        }
        checkAcquisition(hold, byAcquisition, findings);
        checkConfirms(hold, findings);
        checkOrigin(history, hold, findings);
      }
    }
  }

  private static void checkAcquisition(Hold hold, Map<String, Hold> seen, Findings findings) {
    Call acquire = hold.acquire();
    if (acquire == null || acquire.end() == null || acquire.end().acquisition() == null) {
      return;
    }
    Hold other = seen.putIfAbsent(acquire.end().acquisition(), hold);
    if (other != null) {
      violated(
          findings,
          "acquisition %s got tokens %s and %s"
              .formatted(acquire.end().acquisition(), other.token(), hold.token()),
          other,
          hold);
    }
  }

  private static void checkConfirms(Hold hold, Findings findings) {
    for (Call confirm : hold.confirms()) {
      boolean released =
          hold.release() != null && hold.release().returnedAt() < confirm.invokedAt();
      if (released || hold.lossReportedAt() < confirm.invokedAt()) {
        findings.violated(
            Rule.S3,
            hold.handle().lease(),
            confirm.invokedAt(),
            "token %s was granted again after it had been %s"
                .formatted(hold.token(), released ? "released" : "lost"),
            List.of(
                Evidence.grantOf("first grant", hold),
                released
                    ? Evidence.of("released", requireNonNull(hold.release()))
                    : Evidence.of("lost", hold.losses().getFirst()),
                Evidence.of("granted again", confirm)));
      }
    }
  }

  /**
   * Checks that a token that was sampled alive, but that no acquire returned, can come from an
   * acquire whose grant went unrecorded.
   */
  private static void checkOrigin(History history, Hold hold, Findings findings) {
    Sample seen = hold.firstTrue();
    if (hold.acquire() != null || seen == null) {
      return;
    }
    boolean possible =
        history.callsOf(hold.handle()).stream()
            .anyMatch(call -> call.mayHideAGrant() && call.invokedAt() <= seen.after());
    if (!possible) {
      findings.violated(
          Rule.S3,
          hold.handle().lease(),
          seen.before(),
          "token %s was alive although no acquire had returned it".formatted(hold.token()),
          List.of(Evidence.first("alive", seen)));
    }
  }

  private static void violated(Findings findings, String what, Hold one, Hold other) {
    findings.violated(
        Rule.S3,
        other.handle().lease(),
        Math.min(other.provenAt(), one.provenAt()),
        what,
        List.of(Evidence.grantOf("one", one), Evidence.grantOf("other", other)));
  }
}
