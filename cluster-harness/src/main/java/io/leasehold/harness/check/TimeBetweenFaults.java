package io.leasehold.harness.check;

import io.leasehold.harness.check.FaultFreeTime.Disturbance;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The time from the first injected fault to the end of the faults in which none was active. Only
 * its {@linkplain FaultFreeTime fault-free} part counts towards the time bounds.
 *
 * @param settlingNanos the part that went to restarts and to the settle time after faults
 * @param stalledNanos the further part that went to observed stalls
 */
record TimeBetweenFaults(long freeNanos, long settlingNanos, long stalledNanos) {

  /** These kinds set up a condition that lasts beyond other faults. */
  private static final Set<String> CONDITIONS = Set.of("drift", "large-session", "stray", "clone");

  static TimeBetweenFaults of(History history) {
    List<FaultSpan> injected =
        history.faults().stream()
            .filter(span -> !span.isStall() && span.fault().injected())
            .toList();
    List<Disturbance> active =
        injected.stream()
            .filter(span -> !CONDITIONS.contains(span.fault().kind()))
            .map(span -> new Disturbance(span.beganAt(), span.endedAt()))
            .toList();
    long to = history.faultsOverAt();
    long from = active.stream().mapToLong(Disturbance::from).min().orElse(to);
    long between = new FaultFreeTime(active, 0).nanosBetween(from, to);
    long settled = withoutStalls(history, injected).without(active).nanosBetween(from, to);
    long free = history.faultFree().without(active).nanosBetween(from, to);
    return new TimeBetweenFaults(free, between - settled, settled - free);
  }

  /** Indexes the run again without its stalls, so that only the index defines fault-free time. */
  private static FaultFreeTime withoutStalls(History history, List<FaultSpan> injected) {
    List<HistoryEvent> events = new ArrayList<>(history.lives());
    for (FaultSpan span : injected) {
      Fault start = span.fault();
      events.add(start);
      events.add(
          new Fault(
              span.endedAt(),
              start.id(),
              false,
              start.kind(),
              start.targets(),
              start.parameters(),
              start.disturbs(),
              start.injected(),
              start.means()));
    }
    events.add(new Mark(history.endedAt(), Mark.What.END));
    return HistoryIndex.of(history.header(), events).faultFree();
  }

  long nanos() {
    return freeNanos + settlingNanos + stalledNanos;
  }

  /** Describes the fault-free time of a run in one or two lines. */
  static List<String> summary(History history) {
    String whole =
        String.format(
            Locale.ROOT,
            "free of faults: %.1f s of the whole run",
            history.faultFree().nanosBetween(0, history.endedAt()) / 1e9);
    TimeBetweenFaults between = of(history);
    if (between.nanos() == 0) {
      return List.of(whole);
    }
    return List.of(
        whole,
        String.format(
            Locale.ROOT,
            "between faults: %.1f of %.1f s free of faults (%d%%); %.1f s went to settling after"
                + " a fault, and %.1f s to observed stalls",
            between.freeNanos() / 1e9,
            between.nanos() / 1e9,
            100 * between.freeNanos() / between.nanos(),
            between.settlingNanos() / 1e9,
            between.stalledNanos() / 1e9));
  }
}
