package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Lost;
import java.util.List;

/**
 * S6: a hold that has stopped being alive never revives, its loss is reported at most once, and it
 * is not alive once the loss handler is entered.
 */
final class NoRevival implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      for (Hold hold : lease.holds()) {
        boolean ended = hold.firstFalse() != null && hold.lastTrue() != null;
        findings.checked(Rule.S6, ended || !hold.losses().isEmpty() ? 1 : 0);
        check(hold, findings);
      }
    }
  }

  private static void check(Hold hold, Findings findings) {
    String lease = hold.handle().lease();
    if (hold.losses().size() > 1) {
      Lost second = hold.losses().get(1);
      findings.violated(
          Rule.S6,
          lease,
          second.at(),
          "the loss of token %s was reported %s times"
              .formatted(hold.token(), hold.losses().size()),
          List.of(
              Evidence.grantOf("hold", hold),
              Evidence.of("reported", hold.losses().get(0)),
              Evidence.of("reported again", second)));
    }
    if (hold.lastTrue() == null) {
      return;
    }
    if (hold.firstFalse() != null && hold.lastAliveAt() > hold.firstFalse().after()) {
      findings.violated(
          Rule.S6,
          lease,
          hold.lastAliveAt(),
          "token %s was alive again after checkAlive() had returned false".formatted(hold.token()),
          List.of(
              Evidence.grantOf("hold", hold),
              Evidence.first("not alive", hold.firstFalse()),
              Evidence.last("alive again", hold.lastTrue())));
    }
    if (hold.lastAliveAt() > hold.lossReportedAt()) {
      findings.violated(
          Rule.S6,
          lease,
          hold.lastAliveAt(),
          "token %s was alive after its loss had been reported".formatted(hold.token()),
          List.of(
              Evidence.grantOf("hold", hold),
              Evidence.of("reported", hold.losses().get(0)),
              Evidence.last("alive", hold.lastTrue())));
    }
  }
}
