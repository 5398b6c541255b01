package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.check.History.NodeRun;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * FIFO: an acquire that is invoked after a waiter entered the queue is not granted before that
 * waiter, unless it may reclaim the lease.
 *
 * <p>The time of entry is not observable, but a node sends its calls in order. The waiter is
 * therefore in the queue once the store has responded to a call that the same node submitted later.
 * HTTP requests have no such order, so they are checked only for overtaking others. A waiter is not
 * checked if it may have been skipped during a fault, or if a watch shows a grant that it never
 * received (R36).
 */
final class QueueOrder implements Check {

  @Override
  public void check(History history, Findings findings) {
    Map<NodeRun, Responses> responses = responsesByNode(history);
    for (LeaseHistory lease : history.leases()) {
      check(history, lease, responses, findings);
    }
  }

  private static Map<NodeRun, Responses> responsesByNode(History history) {
    Map<NodeRun, List<Call>> calls = new HashMap<>();
    for (LeaseHistory lease : history.leases()) {
      for (Call call : lease.calls()) {
        if (call.isAcquire() && call.isOk() && !HttpOwners.includes(call.handle())) {
          calls.computeIfAbsent(runOf(call), _ -> new ArrayList<>()).add(call);
        }
      }
    }
    Map<NodeRun, Responses> responses = new HashMap<>();
    calls.forEach((run, answered) -> responses.put(run, new Responses(answered)));
    return responses;
  }

  private static NodeRun runOf(Call call) {
    return new NodeRun(call.handle().node(), call.handle().run());
  }

  private static void check(
      History history, LeaseHistory lease, Map<NodeRun, Responses> responses, Findings findings) {
    List<Call> grants =
        lease.holds().stream()
            .filter(hold -> hold.acquire() != null)
            .map(hold -> requireNonNull(hold.acquire()))
            .sorted(Comparator.comparingLong(Call::invokedAt))
            .toList();
    // Eventually granted waiters whose acquires had not returned when `later` was invoked.
    PriorityQueue<Call> waiting = new PriorityQueue<>(Comparator.comparingLong(Call::returnedAt));
    for (Call later : grants) {
      while (!waiting.isEmpty() && waiting.peek().returnedAt() < later.invokedAt()) {
        waiting.poll();
      }
      for (Call waiter : waiting) {
        long entered = requireNonNull(responses.get(runOf(waiter))).firstAfterSubmission(waiter);
        if (entered < later.invokedAt() && !later.invoke().reclaim()) {
          checkPair(history, lease, waiter, later, findings);
        }
      }
      if (later.invoke().waitNanos() > 0 && requireNonNull(later.end()).handedAt() != 0) {
        waiting.add(later);
      }
    }
  }

  private static void checkPair(
      History history, LeaseHistory lease, Call waiter, Call later, Findings findings) {
    long from = Math.min(waiter.invokedAt(), later.invokedAt());
    long to = Math.max(waiter.returnedAt(), later.returnedAt());
    if (!history.faultFreeOf(waiter.handle().node()).between(from, to)
        || (later.token() < waiter.token() && hadEarlierGrant(history, lease, waiter, later))) {
      return;
    }
    findings.checked(Rule.FIFO, 1);
    if (later.token() < waiter.token()) {
      findings.violated(
          Rule.FIFO,
          lease.name(),
          later.returnedAt(),
          "token %s overtook an earlier waiter".formatted(later.token()),
          List.of(Evidence.of("waiter", waiter), Evidence.of("overtook it", later)));
    }
  }

  private static boolean hadEarlierGrant(
      History history, LeaseHistory lease, Call waiter, Call later) {
    Origins origins = new Origins(history, lease);
    return lease.grants().stream()
        .anyMatch(grant -> grant.token() < later.token() && origins.of(grant).contains(waiter));
  }

  /** One node's calls that got a response from the store, in invocation order. */
  private static final class Responses {
    private final long[] invoked;
    private final long[] firstReturn;

    Responses(List<Call> calls) {
      calls.sort(Comparator.comparingLong(Call::invokedAt));
      invoked = calls.stream().mapToLong(Call::invokedAt).toArray();
      firstReturn = new long[invoked.length + 1];
      firstReturn[invoked.length] = Call.NEVER;
      for (int i = invoked.length - 1; i >= 0; i--) {
        firstReturn[i] = Math.min(firstReturn[i + 1], calls.get(i).returnedAt());
      }
    }

    /**
     * Returns the earliest return time among the calls invoked after the waiter's was submitted.
     */
    long firstAfterSubmission(Call waiter) {
      long handedAt = requireNonNull(waiter.end()).handedAt();
      int low = 0;
      int high = invoked.length;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (invoked[middle] >= handedAt) {
          high = middle;
        } else {
          low = middle + 1;
        }
      }
      return firstReturn[low];
    }
  }
}
