package io.leasehold.harness.check;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The calls and holds of one lease. Tokens increase, so they order the holds without a search. */
final class LeaseHistory {

  private final String name;
  private final List<Call> calls;
  private final List<Hold> holds;
  private final List<Call> revocations;
  private final @Nullable Hold[] successors;

  /** Takes the calls in invocation order and the holds in token order. */
  LeaseHistory(String name, List<Call> calls, List<Hold> holds) {
    this.name = name;
    this.calls = List.copyOf(calls);
    this.holds = List.copyOf(holds);
    this.revocations = this.calls.stream().filter(Call::isRevoke).toList();
    this.successors = successors(this.holds);
  }

  private static @Nullable Hold[] successors(List<Hold> holds) {
    @Nullable Hold[] successors = new Hold[holds.size()];
    Hold earliest = null;
    for (int i = holds.size() - 1; i >= 0; i--) {
      successors[i] = earliest;
      Hold hold = holds.get(i);
      boolean sameToken = i > 0 && holds.get(i - 1).token() == hold.token();
      if (!sameToken && (earliest == null || hold.provenAt() < earliest.provenAt())) {
        earliest = hold;
      }
    }
    return successors;
  }

  String name() {
    return name;
  }

  List<Call> calls() {
    return calls;
  }

  List<Hold> holds() {
    return holds;
  }

  /**
   * Returns the hold with a greater token that is first known to have started, or null. The hold at
   * {@code index} had ended by then.
   */
  @Nullable Hold successor(int index) {
    return successors[index];
  }

  /** When the hold at {@code index} was certainly over because a later one had been granted. */
  long supersededAt(int index) {
    Hold successor = successors[index];
    return successor == null ? Call.NEVER : successor.provenAt();
  }

  /** Returns the revocations that may have hit a grant whose token no call returned. */
  List<Call> revocationsOfHiddenGrants() {
    Set<Long> returned = calls.stream().filter(Call::isGrant).map(Call::token).collect(toSet());
    return revocations.stream()
        .filter(revoke -> revoke.mayHaveRevoked() && !returned.contains(revoke.invoke().token()))
        .toList();
  }

  /** Returns the first revocation of this hold that may have taken effect, or null. */
  @Nullable Call revocationOf(Hold hold) {
    for (Call call : revocations) {
      if (!call.isFailed() && call.invoke().token() == hold.token()) {
        return call;
      }
    }
    return null;
  }

  /**
   * Returns up to {@code max} calls that were in flight during the interval. Omits earlier calls
   * that never returned.
   */
  List<Call> callsBetween(long from, long to, int max) {
    List<Call> found = new ArrayList<>();
    for (Call call : calls) {
      if (call.invokedAt() > to || found.size() == max) {
        break;
      }
      boolean forgotten = call.returnedAt() == Call.NEVER && call.invokedAt() < from;
      if (call.returnedAt() >= from && !forgotten) {
        found.add(call);
      }
    }
    return found;
  }
}
