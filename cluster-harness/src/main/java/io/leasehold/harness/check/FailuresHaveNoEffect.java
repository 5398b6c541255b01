package io.leasehold.harness.check;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * S10: a call that definitely failed has no effect. Every observed grant must match an acquire that
 * returned its token or has an unknown outcome. A waiter that timed out also matches, because it
 * may have been granted the lease at the last moment and released it. So does a reclaim that
 * another process may have taken over before the response arrived, because the client asks again.
 */
final class FailuresHaveNoEffect implements Check {

  private record Claimant(String lease, String node, String owner) {}

  @Override
  public void check(History history, Findings findings) {
    Map<Claimant, Origins> origins = new HashMap<>();
    for (LeaseHistory lease : history.leases()) {
      for (Call call : lease.calls()) {
        if (call.isAcquire()) {
          Claimant claimant =
              new Claimant(lease.name(), call.handle().node(), call.handle().owner());
          origins.computeIfAbsent(claimant, none -> new Origins(lease)).add(call);
        }
      }
    }
    Set<Long> seen = new HashSet<>();
    for (Watched event : history.watched()) {
      if (event.kind() == Kind.GRANTED && seen.add(event.token())) {
        findings.checked(Rule.S10, 1);
        check(event, origins, findings);
      }
    }
  }

  private static void check(Watched event, Map<Claimant, Origins> origins, Findings findings) {
    if (event.owner() == null || event.holder() == null) {
      return;
    }
    Origins possible = origins.get(new Claimant(event.lease(), event.holder(), event.owner()));
    if (possible == null || !possible.explain(event)) {
      findings.violated(
          Rule.S10,
          event.lease(),
          event.at(),
          "token %s was granted to %s/%s without a matching acquire"
              .formatted(event.token(), event.holder(), event.owner()),
          List.of(ObservedOrder.evidence("observed", event)));
    }
  }

  /** The acquires of one owner that can explain a grant that a watch reported. */
  private static final class Origins {
    private final Set<Long> tokens = new HashSet<>();
    private final List<Call> reclaims = new ArrayList<>();
    private final LeaseHistory lease;
    private long firstOpen = Call.NEVER;

    Origins(LeaseHistory lease) {
      this.lease = lease;
    }

    void add(Call call) {
      if (call.invoke().reclaim() && call.isOk()) {
        reclaims.add(call);
      }
      if (call.isGrant() && call.token() != 0) {
        tokens.add(call.token());
      } else if (call.mayHideAGrant() || (call.isRefusal() && call.invoke().waitNanos() > 0)) {
        firstOpen = Math.min(firstOpen, call.invokedAt());
      }
    }

    boolean explain(Watched grant) {
      return tokens.contains(grant.token())
          || firstOpen <= grant.at()
          || reclaims.stream()
              .filter(call -> call.invokedAt() <= grant.at() && mayFollow(call, grant))
              .anyMatch(call -> mayHaveBeenTakenOver(call, grant));
    }

    private boolean mayHaveBeenTakenOver(Call call, Watched grant) {
      return lease.calls().stream()
          .filter(rival -> rival.invoke().reclaim() && !rival.isFailed())
          .filter(rival -> rival.handle().owner().equals(call.handle().owner()))
          .filter(rival -> !rival.handle().equals(call.handle()) && mayFollow(rival, grant))
          .anyMatch(
              rival ->
                  rival.invokedAt() <= call.returnedAt()
                      && (rival.isUnknown() || rival.returnedAt() >= call.invokedAt()));
    }

    private static boolean mayFollow(Call call, Watched grant) {
      return call.token() == 0 || call.token() > grant.token();
    }
  }
}
