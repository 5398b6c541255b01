package io.leasehold.lock;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static java.util.stream.Collectors.toSet;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Limits the number of concurrent holders across all processes. Waiters are served in FIFO order,
 * and the permit of a dead holder returns after its TTL. Thread-safe.
 *
 * <pre>{@code
 * LeaseSemaphore exports = LeaseSemaphore.of(leases, LeaseSettings.of("exports", pod, ttl), 4);
 * try (Permit permit = exports.acquire(maxWait)) {
 *   export(permit.slot(), permit.fencingToken());
 * } // throws LockLostException if the permit was lost before this point
 * }</pre>
 *
 * <p>Every acquire needs a permit of its own, even on the same thread. The count is not stored: if
 * callers disagree, the greatest count in use is the bound, so a rolling deployment can change it.
 *
 * <p>Each permit is a lease, {@code <name>/permits/<slot>}. Waiters queue for {@code <name>/queue},
 * whose holder waits for all permits and keeps the first. That waiter therefore counts as one lease
 * per permit, plus one, towards a remote client's limit. If it dies, it delays the other waiters by
 * up to its TTL.
 */
public final class LeaseSemaphore {

  /** The maximum number of permits. */
  public static final int PERMITS_MAX = 256;

  private static final String PERMITS = "/permits/";
  private static final String QUEUE = "/queue";

  private final Contender contender;
  private final LeaseInspector inspector;
  private final String name;
  private final int permits;

  private LeaseSemaphore(Contender contender, int permits) {
    if (permits < 1 || permits > PERMITS_MAX) {
      throw new InvalidLeaseArgumentException(
          "permits", "must be from 1 to " + PERMITS_MAX + ", but is " + permits);
    }
    contender.requireRoomInName((PERMITS + (PERMITS_MAX - 1)).length());
    this.contender = contender;
    this.inspector = contender.inspectorFor("LeaseSemaphore");
    this.name = contender.settings().name();
    this.permits = permits;
  }

  /**
   * Returns a semaphore. No request is sent, and there is nothing to close.
   *
   * @param settings a name of at most 500 bytes and an owner of at most 239, which both get a
   *     suffix, and each permit's TTL, renewal interval and value. Reclaim is not supported
   * @param permits from 1 to {@value #PERMITS_MAX}
   * @throws InvalidLeaseArgumentException if an argument is outside these limits
   * @throws UnsupportedOperationException if the provider has no inspector
   */
  public static LeaseSemaphore of(LeaseProvider provider, LeaseSettings settings, int permits) {
    return of(provider, settings, permits, Contender.SYSTEM_TIMER, Contender.SYSTEM_RANDOM);
  }

  /**
   * Like {@link #of(LeaseProvider, LeaseSettings, int)}, for deterministic tests.
   *
   * @param timer ends waits
   * @param random chooses slots and owner suffixes. Do not seed two generators alike, because calls
   *     with the same owner and suffix would share a permit
   */
  public static LeaseSemaphore of(
      LeaseProvider provider,
      LeaseSettings settings,
      int permits,
      Timer timer,
      RandomGenerator random) {
    return new LeaseSemaphore(new Contender(provider, settings, timer, random), permits);
  }

  /**
   * Blocks until a permit is acquired. No permit is held after any exception.
   *
   * @param maxWait how long to wait; zero succeeds only if a permit is free and nobody is waiting
   * @throws TimeoutException if no permit was acquired within {@code maxWait}
   * @throws LeaseException if the store is unavailable or its queue is full
   */
  public Permit acquire(Duration maxWait) throws InterruptedException, TimeoutException {
    return Acquisition.await(() -> acquireAsync(maxWait));
  }

  /**
   * Like {@link #acquire}, but does not block. The stage fails with the same exceptions. Cancelling
   * its {@linkplain CompletionStage#toCompletableFuture() future} withdraws the request.
   */
  public CompletionStage<Permit> acquireAsync(Duration maxWait) {
    return Acquisition.start(
        contender,
        "A permit of " + Quoted.text(name),
        maxWait,
        call -> tryFreeSlot(call, IntStream.range(0, permits).boxed().toList()));
  }

  /** Tries the free slots in random order, each at most once, as long as nobody is waiting. */
  private CompletionStage<Permit> tryFreeSlot(Acquisition<Permit> call, List<Integer> candidates) {
    return inspector
        .find(name + QUEUE)
        .thenCombine(
            inspector.listPrefix(name + PERMITS, "", PERMITS_MAX),
            (queue, held) -> queue.isPresent() ? List.<Integer>of() : free(candidates, held))
        .thenCompose(
            free -> {
              if (free.isEmpty()) {
                return call.waits() ? waitInQueue(call) : failedFuture(call.timeout());
              }
              List<Integer> others = new ArrayList<>(free);
              int slot = others.remove(contender.nextInt(others.size()));
              Lease lease = call.lease(nameOf(slot));
              return call.tryTake(lease)
                  .thenCompose(
                      granted -> granted ? keep(call, lease, slot) : tryFreeSlot(call, others));
            });
  }

  private List<Integer> free(List<Integer> candidates, List<LeaseStatus> held) {
    Set<String> names = held.stream().map(LeaseStatus::name).collect(toSet());
    return candidates.stream().filter(slot -> !names.contains(nameOf(slot))).toList();
  }

  private CompletionStage<Permit> waitInQueue(Acquisition<Permit> call) {
    return call.take(call.gate(name + QUEUE)).thenCompose(queue -> takeFirstGrant(call));
  }

  /** Queues for every slot, because listing and then watching could miss a release. */
  private CompletionStage<Permit> takeFirstGrant(Acquisition<Permit> call) {
    List<Lease> slots = new ArrayList<>();
    CompletableFuture<Lease> first = new CompletableFuture<>();
    while (slots.size() < permits && !first.isDone()) {
      Lease lease = call.lease(nameOf(slots.size()));
      slots.add(lease);
      var unused = call.take(lease).thenAccept(first::complete);
    }
    return first.thenCompose(lease -> keep(call, lease, slots.indexOf(lease)));
  }

  private static CompletionStage<Permit> keep(Acquisition<Permit> call, Lease lease, int slot) {
    return call.keep(List.of(lease), () -> new Permit(lease, slot));
  }

  private String nameOf(int slot) {
    return name + PERMITS + slot;
  }
}
