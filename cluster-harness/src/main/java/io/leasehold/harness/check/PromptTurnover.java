package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * S15: an abandoned lease (lost, released, or granted to a failed acquire) can be acquired again
 * within its TTL plus the response time limit. L1: the same after its holder was killed. Faults and
 * the settle time after them do not count.
 */
final class PromptTurnover implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      new OneLease(history, lease, findings).check();
    }
  }

  private static final class OneLease {
    private final History history;
    private final LeaseHistory lease;
    private final Findings findings;
    private final double drift;
    private final long answerNanos;
    private final List<Tenure> boundsOfHolds = new ArrayList<>();
    private final LongestTenures possibleBounds;
    private final LongestTenures bounds;
    private final LongestTenures tenures;

    OneLease(History history, LeaseHistory lease, Findings findings) {
      this.history = history;
      this.lease = lease;
      this.findings = findings;
      drift = history.header().parameters().drift();
      answerNanos = history.header().parameters().answerNanos();
      for (int i = 0; i < lease.holds().size(); i++) {
        boundsOfHolds.add(boundOfHold(i));
      }
      List<Tenure> possible =
          lease.calls().stream().filter(Call::mayHideAGrant).map(this::boundOfCall).toList();
      List<Tenure> all = new ArrayList<>(boundsOfHolds);
      all.addAll(possible);
      all.sort(Comparator.comparingLong(Tenure::from));
      all.addAll(lastMoments(all));
      all.sort(Comparator.comparingLong(Tenure::from));
      possibleBounds = new LongestTenures(possible, Tenure::to);
      bounds = new LongestTenures(all, Tenure::to);
      tenures = new LongestTenures(Tenure.of(lease), Tenure::to);
    }

    void check() {
      for (Call call : lease.calls()) {
        if (call.isRefusal()) {
          checkRefusal(call);
        }
      }
      LongestEarlier earlier = new LongestEarlier();
      for (int i = 0; i < lease.holds().size(); i++) {
        Call acquire = lease.holds().get(i).acquire();
        if (acquire != null) {
          Tenure certain = earlier.ofOthers(acquire.handle());
          Tenure possible = possibleBounds.begunBy(acquire.returnedAt(), acquire.handle());
          checkGrant(acquire, later(certain, possible));
        }
        earlier.add(boundsOfHolds.get(i));
      }
    }

    /**
     * Returns the longest tenure allowed for a hold, which must end within one TTL after its
     * release, its loss or the end of its process.
     */
    private Tenure boundOfHold(int index) {
      Hold hold = lease.holds().get(index);
      Call acquire = hold.acquire();
      long released =
          hold.release() != null && hold.release().isOk()
              ? hold.release().returnedAt()
              : Call.NEVER;
      long abandonedAt =
          Math.min(
              Math.min(hold.releaseInvokedAt(), hold.lossReportedAt()),
              history.nodeOf(hold.handle()).endedAt());
      long due = acquire == null ? Call.NEVER : dueAfter(abandonedAt, acquire);
      return new Tenure(
          hold.handle(),
          acquire == null ? Long.MIN_VALUE : acquire.invokedAt(),
          Math.min(Math.min(released, due), lease.supersededAt(index)),
          hold.token(),
          () -> Evidence.grantOf("earlier hold", hold),
          null);
    }

    /**
     * Returns the longest tenure allowed for a grant that this acquire did not report. Such a grant
     * is released after the call, or expires.
     */
    private Tenure boundOfCall(Call call) {
      return new Tenure(
          call.handle(),
          call.invokedAt(),
          dueAfter(endOf(call), call),
          0,
          () -> Evidence.of("possible hold", call),
          null);
    }

    /**
     * A waiter that timed out may have been granted the lease at the last moment and released it.
     * This counts only if another holder had the lease until then; otherwise two waiters for a free
     * lease would justify each other's rejections.
     */
    private List<Tenure> lastMoments(List<Tenure> known) {
      LongestTenures kept = new LongestTenures(known, Tenure::to);
      LongestEarlier moments = new LongestEarlier();
      List<Tenure> possible = new ArrayList<>();
      lease.calls().stream()
          .filter(call -> call.isRefusal() && call.invoke().waitNanos() > 0)
          .map(this::lastMoment)
          .sorted(Comparator.comparingLong(Tenure::from))
          .forEach(
              moment -> {
                Tenure before =
                    later(
                        kept.begunBy(moment.to(), moment.holder()),
                        moments.ofOthers(moment.holder()));
                if (before != null
                    && history.faultFree().after(before.to(), answerNanos) >= moment.from()) {
                  moments.add(moment);
                  possible.add(moment);
                }
              });
      return possible;
    }

    private Tenure lastMoment(Call refusal) {
      return new Tenure(
          refusal.handle(),
          JustifiedRejections.refusedFrom(refusal, drift),
          refusal.returnedAt(),
          0,
          () -> Evidence.of("possible hold", refusal),
          null);
    }

    private long dueAfter(long abandonedAt, Call acquire) {
      return history
          .faultFree()
          .after(abandonedAt, (long) (acquire.invoke().ttlNanos() * (1 + drift)));
    }

    private void checkRefusal(Call refusal) {
      long since = JustifiedRejections.refusedFrom(refusal, drift);
      Tenure last = bounds.begunBy(refusal.returnedAt(), refusal.handle());
      Tenure possible = tenures.begunBy(refusal.returnedAt(), refusal.handle());
      if (last == null || possible == null || possible.to() < since) {
        return; // No hold can explain the rejection, which S8 or S9 reports.
      }
      Rule rule = rule(last);
      findings.checked(rule, 1);
      if (history.faultFree().after(last.to(), answerNanos) < since) {
        violated(rule, last, "still rejected", refusal);
      }
    }

    private void checkGrant(Call acquire, @Nullable Tenure last) {
      if (last == null) {
        return;
      }
      Rule rule = rule(last);
      findings.checked(rule, 1);
      long free = Math.max(last.to(), acquire.invokedAt());
      if (isLate(acquire, free) && !mayHaveAwaitedOwnGrant(acquire)) {
        violated(rule, last, "granted late", acquire);
      }
    }

    private boolean isLate(Call acquire, long free) {
      return history.faultFree().after(free, answerNanos) < acquire.returnedAt();
    }

    /**
     * A repeated HTTP acquire queues behind its own grant if that is revoked before a response has
     * reported it. No caller can release that grant, so it expires.
     */
    private boolean mayHaveAwaitedOwnGrant(Call acquire) {
      return HttpOwners.includes(acquire.handle())
          && lease.revocationsOfHiddenGrants().stream()
              .filter(revoke -> revoke.invoke().token() < acquire.token())
              .anyMatch(revoke -> !isLate(acquire, dueAfter(endOf(revoke), acquire)));
    }

    private long endOf(Call call) {
      return Math.min(call.returnedAt(), history.nodeOf(call.handle()).endedAt());
    }

    private Rule rule(Tenure last) {
      long died = history.nodeOf(last.holder()).diedAt();
      return died != Call.NEVER && died <= last.to() ? Rule.L1 : Rule.S15;
    }

    private void violated(Rule rule, Tenure last, String role, Call call) {
      findings.violated(
          rule,
          lease.name(),
          last.to(),
          "the lease should have been free by %s: %s".formatted(CallText.seconds(last.to()), role),
          List.of(last.why().get(), Evidence.of(role, call)));
    }
  }

  private static @Nullable Tenure later(@Nullable Tenure one, @Nullable Tenure other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.to() >= other.to() ? one : other;
  }

  /** Tracks the two last-ending tenures with different holders. */
  private static final class LongestEarlier {
    private @Nullable Tenure longest;
    private @Nullable Tenure longestOfOthers;

    void add(Tenure next) {
      if (longest == null || next.to() > longest.to()) {
        if (longest != null && !longest.holder().equals(next.holder())) {
          longestOfOthers = longest;
        }
        longest = next;
      } else if (!next.holder().equals(longest.holder())
          && (longestOfOthers == null || next.to() > longestOfOthers.to())) {
        longestOfOthers = next;
      }
    }

    @Nullable Tenure ofOthers(Handle asker) {
      return longest != null && longest.holder().equals(asker) ? longestOfOthers : longest;
    }
  }
}
