package io.leasehold.raft.internal.lease;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The pending callers of one acquire operation. Confined to the strand. */
final class AcquireCallers {

  private final ClientRuntime runtime;
  private final List<AcquireCaller> callers = new ArrayList<>(1);

  AcquireCallers(ClientRuntime runtime) {
    this.runtime = runtime;
  }

  void add(AcquireCaller caller) {
    callers.add(caller);
  }

  boolean isEmpty() {
    return callers.isEmpty();
  }

  List<AcquireCaller> copy() {
    return List.copyOf(callers);
  }

  /** Whether any caller is queued, even if its wait has elapsed. */
  boolean anyWaits() {
    return callers.stream().anyMatch(AcquireCaller::waits);
  }

  /** Whether any caller has waiting time left. */
  boolean anyWaitsAt(long nowNanos) {
    for (AcquireCaller caller : callers) {
      if (caller.waits() && !caller.isOverAt(nowNanos)) {
        return true;
      }
    }
    return false;
  }

  List<AcquireCaller> notWaiting() {
    return callers.stream().filter(caller -> !caller.waits()).toList();
  }

  /** Returns the time until the first wait ends, capped at {@code atMost}. */
  long untilFirstWaitEndsNanos(long nowNanos, long atMost) {
    long until = atMost;
    for (AcquireCaller caller : callers) {
      if (caller.waits()) {
        until = Math.min(until, caller.waitUntilNanos() - nowNanos);
      }
    }
    return until;
  }

  /** Ends the elapsed waits and returns their callers. */
  List<AcquireCaller> endWaits(long nowNanos) {
    List<AcquireCaller> over =
        callers.stream().filter(caller -> caller.waits() && caller.isOverAt(nowNanos)).toList();
    callers.removeAll(over);
    List<AcquireCaller> noLongerWaiting = over.stream().map(AcquireCaller::withoutWaiting).toList();
    callers.addAll(noLongerWaiting);
    return noLongerWaiting;
  }

  void removeCancelled() {
    callers.removeIf(AcquireCaller::isGone);
  }

  /** Completes a caller with false; returns whether it was still pending. */
  boolean refuse(AcquireCaller caller) {
    boolean wasPending = callers.remove(caller);
    if (wasPending) {
      caller.future().answer(false);
    }
    return wasPending;
  }

  void refuseEach(Predicate<AcquireCaller> which) {
    callers.stream().filter(which).forEach(caller -> caller.future().answer(false));
    callers.removeIf(which);
  }

  void answerAll(boolean result) {
    callers.forEach(caller -> caller.future().answer(result));
    callers.clear();
  }

  void failAll(Throwable failure) {
    callers.forEach(caller -> caller.future().fail(failure));
    callers.clear();
  }

  /**
   * Completes all callers with true. Releases the grant if every recipient, of this operation or
   * another, has cancelled.
   */
  void deliver(Grant grant) {
    List<AcquireCaller> recipients = List.copyOf(callers);
    callers.clear();
    for (AcquireCaller caller : recipients) {
      grant.addRecipient();
      caller
          .future()
          .answer(
              true,
              delivered -> {
                if (!delivered) {
                  runtime.run(() -> {
                    grant.removeRecipient();
                    grant.holder().releaseIfAbandoned(grant);
                  });
                }
              });
    }
  }
}
