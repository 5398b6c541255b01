package io.leasehold.harness.check;

import io.leasehold.harness.check.History.Malformed;
import java.util.List;

/** H1: the history is well-formed. Otherwise the results of the other rules are unreliable. */
final class WellFormed implements Check {

  @Override
  public void check(History history, Findings findings) {
    findings.checked(Rule.H1, history.callCount());
    for (Malformed malformed : history.malformed()) {
      Call call = malformed.call();
      findings.violated(
          Rule.H1,
          call.lease(),
          call.invokedAt(),
          "call " + call.id() + " is malformed: " + malformed.why(),
          List.of(Evidence.of("call", call)));
    }
  }
}
