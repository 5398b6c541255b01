package io.leasehold.harness.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The states that one lease went through, with bounds on their times. Tokens order the grants, so
 * no search is needed. Odd positions are the grants. Even positions are the times before, between
 * and after them, in which the lease was free, perhaps for no time at all. Only where the watches
 * have a gap may an even position contain further grants. Immutable.
 */
final class LeaseStates {

  private final History history;
  private final LeaseHistory lease;
  private final Origins origins;

  /** By position: the earliest start and the latest end. Neither array decreases. */
  private final long[] from;

  private final long[] to;
  private final List<List<Tenure>> tenures = new ArrayList<>();

  LeaseStates(History history, LeaseHistory lease) {
    this.history = history;
    this.lease = lease;
    origins = new Origins(history, lease);
    List<Grant> grants = lease.grants();
    List<List<Call>> acquires = grants.stream().map(origins::of).toList();
    from = new long[2 * grants.size() + 1];
    to = new long[from.length];
    Map<Long, Long> earliestEnds = earliestEnds();
    from[0] = Long.MIN_VALUE;
    for (int i = 0; i < grants.size(); i++) {
      Grant grant = grants.get(i);
      long requested = acquires.get(i).isEmpty() ? from[0] : acquires.get(i).getFirst().invokedAt();
      from[2 * i + 1] = Math.max(from[2 * i], Math.max(requested, grant.startsAfter()));
      from[2 * i + 2] =
          Math.max(from[2 * i + 1], earliestEnds.getOrDefault(grant.token(), Long.MIN_VALUE));
    }
    to[to.length - 1] = Call.NEVER;
    for (int i = grants.size() - 1; i >= 0; i--) {
      to[2 * i + 1] = Math.min(to[2 * i + 2], latestEnd(grants.get(i)));
      to[2 * i] = Math.min(to[2 * i + 1], grants.get(i).startedBy());
    }
    for (int position = 0; position < from.length; position++) {
      tenures.add(position % 2 == 0 ? inGap(position) : of(position, acquires.get(position / 2)));
    }
  }

  private Map<Long, Long> earliestEnds() {
    Map<Long, Long> ends = new HashMap<>();
    UnsafeEnds unsafe = new UnsafeEnds(history, lease);
    for (int i = 0; i < lease.holds().size(); i++) {
      Hold hold = lease.holds().get(i);
      ends.put(hold.token(), Math.min(unsafe.earliest(i), EarliestEnd.of(history, lease, hold)));
    }
    return ends;
  }

  private static long latestEnd(Grant grant) {
    Call release = grant.hold() == null ? null : grant.hold().confirmedRelease();
    return Math.min(
        grant.ending() == null ? Call.NEVER : grant.ending().at(),
        release == null ? Call.NEVER : release.returnedAt());
  }

  private List<Tenure> of(int position, List<Call> acquires) {
    Grant grant = lease.grants().get(position / 2);
    return acquires.stream()
        .map(call -> new Tenure(position, call, grant, from[position], to[position]))
        .toList();
  }

  /** In a gap, any waiter or call with an unknown outcome may have had a grant. */
  private List<Tenure> inGap(int position) {
    long start = gapFrom(position);
    List<Tenure> possible = new ArrayList<>();
    for (Call call : lease.calls()) {
      if (start == Call.NEVER || call.invokedAt() > to[position]) {
        break;
      }
      boolean waits = call.isAcquire() && call.invoke().waitNanos() > 0 && position > 0;
      if ((call.mayHideAGrant() || waits) && origins.settledAt(call) >= start) {
        long end = call.isOk() && !call.mayHideAGrant() ? call.returnedAt() : Call.NEVER;
        possible.add(
            new Tenure(
                position,
                call,
                null,
                Math.max(start, call.invokedAt()),
                Math.min(end, to[position])));
      }
    }
    return possible;
  }

  private long gapFrom(int evenPosition) {
    return evenPosition == 0
        ? Long.MIN_VALUE
        : Math.max(from[evenPosition], lease.grants().get(evenPosition / 2 - 1).gapFrom());
  }

  /** The positions at which the lease may have been at some time in the interval, in order. */
  List<Integer> during(long start, long end) {
    return IntStream.range(first(position -> to[position] >= start), first(at -> from[at] > end))
        .boxed()
        .toList();
  }

  /** Finds the first position that has a property, which all later ones have too. */
  private int first(IntPredicate property) {
    int low = 0;
    int high = from.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (property.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** The last grant that had certainly ended before the instant, or null. */
  @Nullable Grant endedBefore(long instant) {
    int ended = first(position -> to[position] >= instant) / 2;
    return ended == 0 ? null : lease.grants().get(ended - 1);
  }

  /** The tenures that can have directly preceded the grant at this index. */
  List<Tenure> before(int index) {
    return tenures.subList(Math.max(0, 2 * index - 1), 2 * index + 1).stream()
        .flatMap(List::stream)
        .toList();
  }

  /**
   * The tenures that explain a rejection: another holder's when the wait ended, or one of the
   * rejected call itself, of which the caller learned too late.
   */
  List<Tenure> explaining(Call rejection) {
    long since = history.earliestTimeout(rejection);
    return during(rejection.invokedAt(), rejection.returnedAt()).stream()
        .flatMap(position -> tenures.get(position).stream())
        .filter(tenure -> tenure.from() <= rejection.returnedAt())
        .filter(tenure ->
            tenure.acquire().id() == rejection.id()
                || (tenure.to() >= since && tenure.excludes(rejection)))
        .toList();
  }

  /** The positions in the interval at which the lease may have had this token, or 0 for none. */
  List<Integer> showing(long token, long start, long end) {
    return during(start, end).stream().filter(position -> shows(position, token, end)).toList();
  }

  private boolean shows(int position, long token, long by) {
    if (position % 2 == 1) {
      return tokenAt(position) == token;
    }
    boolean between = tokenAt(position - 1) < token && token < tokenAt(position + 1);
    return token == 0 || (between && gapFrom(position) <= by);
  }

  /** The positions in the interval at which the lease may not have had this token. */
  List<Integer> notShowing(long token, long start, long end) {
    return during(start, end).stream()
        .filter(position -> position % 2 == 0 || tokenAt(position) != token)
        .toList();
  }

  private long tokenAt(int oddPosition) {
    if (oddPosition < 0) {
      return 0;
    }
    return oddPosition < from.length ? lease.grants().get(oddPosition / 2).token() : Long.MAX_VALUE;
  }

  /** Describes the grants that the lease may have had in the interval. */
  List<Evidence> evidence(long start, long end) {
    return during(start, end).stream()
        .filter(position -> position % 2 == 1)
        .limit(3)
        .map(position -> lease.grants().get(position / 2).evidence("may have held it"))
        .toList();
  }
}
