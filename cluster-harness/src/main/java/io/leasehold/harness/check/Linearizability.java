package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.check.history.HistoryEvent.Read;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * LIN: the calls on a lease have a total order that explains every result, with each call taking
 * effect between its invocation and its return. The {@link LeaseStates} fix the order of grants and
 * releases, which S1 to S5 check. This rule places the rejections, reads and revocations in that
 * order: none may need an earlier position than a call that had returned before. The earliest
 * possible position is always the best choice, so there is no search.
 */
final class Linearizability implements Check {

  /** A call that leaves the holder unchanged, with the positions that fit its result, in order. */
  private record Observation(long from, long to, List<Integer> positions, Evidence evidence) {}

  private record Placed(Observation observation, int position) {}

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      List<Observation> observations = observations(history, lease);
      observations.sort(Comparator.comparingLong(Observation::from));
      place(lease.name(), observations, findings);
    }
  }

  private static List<Observation> observations(History history, LeaseHistory lease) {
    LeaseStates states = new LeaseStates(history, lease);
    List<Observation> observations = new ArrayList<>();
    for (Call call : lease.calls()) {
      if (call.isRefusal()) {
        List<Tenure> tenures = states.explaining(call);
        boolean wasGranted = tenures.stream().anyMatch(it -> it.acquire().id() == call.id());
        long from = wasGranted ? call.invokedAt() : history.earliestTimeout(call);
        if (tenures.stream().allMatch(tenure -> tenure.grant() != null)) {
          observations.add(of(call, from, tenures.stream().map(Tenure::position).toList()));
        }
      } else if (call.isRevoke() && call.isOk()) {
        observations.add(of(call, call.invokedAt(), Revocations.positionsOf(call, states)));
      }
    }
    for (Read read : lease.reads()) {
      List<Integer> positions = states.showing(read.token(), read.before(), read.at());
      observations.add(
          new Observation(read.before(), read.at(), positions, Evidence.of("call", read)));
    }
    return observations;
  }

  private static Observation of(Call call, long from, List<Integer> positions) {
    long to = call.returnedAt();
    return new Observation(Math.min(from, to), to, positions, Evidence.of("call", call));
  }

  private static void place(String lease, List<Observation> observations, Findings findings) {
    PriorityQueue<Placed> inFlight =
        new PriorityQueue<>(Comparator.comparingLong(placed -> placed.observation().to()));
    Placed furthest = null;
    for (Observation next : observations) {
      while (!inFlight.isEmpty() && inFlight.peek().observation().to() < next.from()) {
        Placed returned = inFlight.remove();
        furthest =
            furthest == null || returned.position() > furthest.position() ? returned : furthest;
      }
      int reached = furthest == null ? 0 : furthest.position();
      findings.checked(Rule.LIN, 1);
      int position = next.positions().stream().filter(it -> it >= reached).findFirst().orElse(-1);
      if (position >= 0) {
        inFlight.add(new Placed(next, position));
      } else if (next.positions().isEmpty()) {
        String what = "no state of the lease during the call fits its result";
        findings.violated(Rule.LIN, lease, next.to(), what, List.of(next.evidence()));
      } else {
        findings.violated(
            Rule.LIN,
            lease,
            next.to(),
            "a call saw an older state of the lease than one that had returned before it",
            List.of(requireNonNull(furthest).observation().evidence(), next.evidence()));
      }
    }
  }
}
