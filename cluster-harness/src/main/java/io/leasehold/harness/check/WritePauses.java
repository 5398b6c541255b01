package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.SteadyLeases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;

/**
 * L8: a member on the {@link MajoritySide} completes a write at least every 4.7 s. A longer pause
 * costs a lease with a TTL of 10 s if it begins just before a renewal, so this rule finds what L7
 * finds only by chance. The writes are the grants and releases of the member's {@linkplain
 * SteadyLeases probe}. One check is one pause during which a member's fault began, or which was too
 * long.
 */
final class WritePauses implements Check {

  /** A lease is valid for four fifths of its TTL, and renewed after a third. */
  private static final long LIMIT_NANOS =
      SteadyLeases.TTL.toNanos() * 4 / 5 - SteadyLeases.TTL.toNanos() / 3;

  private record Pause(Handle probe, long from, long to) {}

  @Override
  public void check(History history, Findings findings) {
    MajoritySide side = new MajoritySide(history);
    List<FaultSpan> faults = side.memberFaults();
    for (Pause pause : pauses(history, side)) {
      long nanos = pause.to() - pause.from();
      if (nanos > LIMIT_NANOS) {
        findings.checked(Rule.L8, 1);
        report(pause, findings);
      } else if (faults.stream()
          .anyMatch(fault -> pause.from() <= fault.beganAt() && fault.beganAt() < pause.to())) {
        findings.checked(Rule.L8, 1);
      }
    }
  }

  /** Describes the longest pause on the majority's side; empty if there is no probe. */
  static List<String> summary(History history) {
    return pauses(history, new MajoritySide(history)).stream()
        .max(Comparator.comparingLong(pause -> pause.to() - pause.from()))
        .map(pause ->
            "longest write pause on the majority's side: %s on %s from %s"
                .formatted(
                    CallText.duration(pause.to() - pause.from()),
                    pause.probe().node(),
                    CallText.seconds(pause.from())))
        .stream()
        .toList();
  }

  private static void report(Pause pause, Findings findings) {
    String node = pause.probe().node();
    findings.violated(
        Rule.L8,
        pause.probe().lease(),
        pause.from(),
        "%s completed no write for %s, although it and a majority of the members were healthy"
            .formatted(node, CallText.duration(pause.to() - pause.from())),
        List.of(
            new Evidence(
                "pause",
                node,
                "from %s to %s"
                    .formatted(CallText.seconds(pause.from()), CallText.seconds(pause.to())),
                pause.from(),
                pause.to())));
  }

  /** The members' pauses that were on the majority's side until their end, or until the limit. */
  private static List<Pause> pauses(History history, MajoritySide side) {
    List<Pause> pauses = new ArrayList<>();
    for (LeaseHistory lease : history.leases()) {
      if (!SteadyLeases.isProbe(lease.name()) || lease.holds().isEmpty()) {
        continue;
      }
      Handle probe = lease.holds().getFirst().handle();
      if (!side.isMember(probe.node())) {
        continue;
      }
      long end =
          Math.min(
              Math.min(history.drainedAt(), history.endedAt()), history.nodeOf(probe).endedAt());
      long[] writes =
          LongStream.concat(writes(lease).filter(at -> at < end), LongStream.of(end))
              .sorted()
              .toArray();
      for (int i = 1; i < writes.length; i++) {
        long from = writes[i - 1];
        if (side.includes(probe.node(), from, Math.min(writes[i], from + LIMIT_NANOS))) {
          pauses.add(new Pause(probe, from, writes[i]));
        }
      }
    }
    return pauses;
  }

  private static LongStream writes(LeaseHistory probe) {
    return probe.calls().stream()
        .filter(call -> call.isGrant() || (call.isRelease() && call.isOk()))
        .mapToLong(Call::returnedAt);
  }
}
