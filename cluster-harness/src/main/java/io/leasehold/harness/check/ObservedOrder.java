package io.leasehold.harness.check;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * S13 for watches: every observer sees the holds of a lease in token order, and each grant at most
 * once. It skips no grant without restarting. An event's lease and holder match those that the
 * history records for its token.
 */
final class ObservedOrder implements Check {

  private record Observer(String node, int run, String lease) {}

  @Override
  public void check(History history, Findings findings) {
    Map<Long, Hold> holds = new HashMap<>();
    history
        .leases()
        .forEach(lease -> lease.holds().forEach(hold -> holds.putIfAbsent(hold.token(), hold)));
    Map<Observer, Watched> last = new HashMap<>();
    for (Watched event : history.watches().events()) {
      checkHolder(event, holds, findings);
      if (event.kind() == Kind.FREE) {
        continue;
      }
      Observer observer = new Observer(event.node(), event.run(), event.lease());
      Watched before = last.put(observer, event);
      findings.checked(Rule.S13, before == null ? 0 : 1);
      if (before != null && !mayFollow(before, event)) {
        findings.violated(
            Rule.S13,
            event.lease(),
            event.at(),
            "an observer on %s saw token %s after token %s"
                .formatted(event.node(), event.token(), before.token()),
            List.of(evidence("reported", before), evidence("reported next", event)));
      }
    }
    for (LeaseHistory lease : history.leases()) {
      history.watches().segmentsOf(lease.name()).forEach(it -> checkComplete(it, lease, findings));
    }
  }

  private static void checkComplete(
      Watches.Segment segment, LeaseHistory lease, Findings findings) {
    List<Watched> events = segment.eventsOf(lease.name());
    Set<Long> reported = new HashSet<>();
    events.stream().filter(it -> it.kind() == Kind.GRANTED).forEach(it -> reported.add(it.token()));
    Watched first = events.getFirst();
    for (Grant grant = lease.grantAfter(first.token());
        grant != null && grant.token() <= segment.lastToken();
        grant = lease.grantAfter(grant.token())) {
      if (!reported.contains(grant.token())) {
        findings.violated(
            Rule.S13,
            lease.name(),
            grant.startedBy(),
            "an observer on %s missed the grant of token %s".formatted(first.node(), grant.token()),
            List.of(grant.evidence("grant")));
      }
    }
  }

  private static boolean mayFollow(Watched before, Watched event) {
    if (event.token() != before.token()) {
      return event.token() > before.token();
    }
    return event.kind() != Kind.GRANTED;
  }

  private static void checkHolder(Watched event, Map<Long, Hold> holds, Findings findings) {
    Hold hold = holds.get(event.token());
    if (hold == null || event.owner() == null || event.holder() == null) {
      return;
    }
    boolean same =
        hold.handle().lease().equals(event.lease())
            && hold.handle().owner().equals(event.owner())
            && hold.handle().node().equals(event.holder());
    if (!same) {
      findings.violated(
          Rule.S13,
          event.lease(),
          event.at(),
          "an observer on %s saw token %s with a different holder"
              .formatted(event.node(), event.token()),
          List.of(Evidence.grantOf("hold", hold), evidence("reported", event)));
    }
  }

  static Evidence evidence(String role, Watched event) {
    String text =
        "observer on %s: %s %s/%s token %s at %s"
            .formatted(
                event.node(),
                event.kind(),
                event.holder(),
                event.owner(),
                event.token(),
                CallText.seconds(event.at()));
    return new Evidence(role, event.node(), text, event.at(), event.at());
  }
}
