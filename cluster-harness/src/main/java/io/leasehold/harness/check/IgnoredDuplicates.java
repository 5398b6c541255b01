package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Fault;
import java.util.List;

/**
 * S26: a second process with a member's id, and with an empty or outdated data directory, neither
 * follows a leader nor leads. It thus receives no entries and is not added. One check is one such
 * process that completed its start.
 */
final class IgnoredDuplicates implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (FaultSpan span : history.faults()) {
      String knewLeader = span.fault().parameters().get(Fault.KNEW_LEADER);
      if (knewLeader != null) {
        findings.checked(Rule.S26, 1);
        if (Boolean.parseBoolean(knewLeader)) {
          report(span, findings);
        }
      }
    }
  }

  private static void report(FaultSpan span, Findings findings) {
    String kind = span.fault().kind();
    String member = String.join(",", span.fault().targets());
    String period =
        "ran from %s to %s"
            .formatted(CallText.seconds(span.beganAt()), CallText.seconds(span.endedAt()));
    findings.violated(
        Rule.S26,
        "",
        span.beganAt(),
        "a %s of %s followed a leader or led".formatted(kind, member),
        List.of(new Evidence(kind, member, period, span.beganAt(), span.endedAt())));
  }
}
