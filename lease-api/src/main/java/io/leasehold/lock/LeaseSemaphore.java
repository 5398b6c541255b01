package io.leasehold.lock;

import static io.leasehold.internal.queue.QueueLayout.SLOTS;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static java.util.stream.Collectors.toSet;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.AcquireAndList;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.provider.TransactionCheck;
import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.internal.queue.SlotTurns;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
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
 * <p>With one permit, acquiring inside a writing Spring transaction fails, as for a {@link
 * LeaseScope}.
 *
 * <p>Each permit is a lease, {@code <name>/permits/<slot>}. A waiter also holds a ticket, {@code
 * <name>/permits#<id>}, and as many waiters proceed at once as there are free permits. A waiter
 * that dies keeps one permit from the others for up to its TTL.
 *
 * <p>The queue has these costs and limits:
 *
 * <ul>
 *   <li>A caller that does not know of the waiters may acquire a free slot's lease, and release it
 *       once it has listed them. Watches and meters see that grant. If its member's replica lags,
 *       the caller keeps the slot until the listing completes or times out; if it dies, for its
 *       TTL. After such a timeout, that provider's callers list first.
 *   <li>A remote client's member reports each waiter's turn. Any other provider with a waiter near
 *       the front receives about four events for each of the semaphore's grants, and a distant
 *       waiter usually reads all tickets twice.
 *   <li>If the name has over 495 bytes, a ticket's random id is so short that two waiters can
 *       choose the same one. The second then gets a later place in the queue.
 *   <li>A waiter whose watch stalls, as on a member with a stalled disk, keeps its place until its
 *       wait ends, and so delays others like a holder. So does a waiter whose request for a slot
 *       times out, for up to five attempts.
 *   <li>If a permit is revoked while reads fail, the first waiter can wait for that permit for up
 *       to its TTL, although another is free.
 * </ul>
 *
 * <p>A waiter keeps its ticket if a request fails after more than a second, and makes up to five
 * attempts within its wait. In an outage, a call can therefore take five request timeouts to fail.
 */
public final class LeaseSemaphore {

  /** The maximum number of permits. */
  public static final int PERMITS_MAX = 256;

  /** With this many tickets, a newcomer queues even if all that it has seen are later ones. */
  private static final int TICKETS_LISTED = 10;

  private final Contender contender;
  private final LeaseInspector inspector;
  private final String name;
  private final int permits;
  private final TicketQueue queue;

  private LeaseSemaphore(Contender contender, int permits) {
    if (permits < 1 || permits > PERMITS_MAX) {
      throw new InvalidLeaseArgumentException(
          "permits", "must be from 1 to " + PERMITS_MAX + ", but is " + permits);
    }
    contender.requireRoomInName((SLOTS + (PERMITS_MAX - 1)).length());
    this.contender = contender;
    this.inspector = contender.inspectorFor("LeaseSemaphore");
    this.name = contender.settings().name();
    this.permits = permits;
    this.queue = new TicketQueue(contender, QueueLayout.ofSemaphore(name));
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
    return of(provider, settings, permits, Contender.SYSTEM_TIMER, RandomIds.SHARED);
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
   * @param maxWait how long to wait; zero succeeds only if more permits are free than callers wait
   * @throws TimeoutException if no permit was acquired within {@code maxWait}
   * @throws LeaseException if the store is unavailable or its queue is full
   */
  public Permit acquire(Duration maxWait) throws InterruptedException, TimeoutException {
    return Acquisition.await(() -> acquireAsync(maxWait));
  }

  /**
   * Like {@link #acquire}, but does not block. The stage fails with the same exceptions. It is
   * withdrawn like that of {@link LeaseScope#acquireAllAsync}.
   */
  public CompletionStage<Permit> acquireAsync(Duration maxWait) {
    if (permits == 1) {
      TransactionCheck.beforeLocking(contender.provider(), name);
    }
    return Acquisition.start(
        contender,
        "A permit of " + Quoted.text(name),
        holds -> holds.startingWith(name + SLOTS),
        maxWait,
        call ->
            call.waits()
                ? tryAnySlotOrWait(call)
                : tryFreeSlot(call, IntStream.range(0, permits).boxed().toList()));
  }

  private CompletionStage<Permit> tryAnySlotOrWait(Acquisition<Permit> call) {
    if (queue.divertsNewcomers()) {
      return waitInQueue(call);
    }
    if (!AcquireAndList.of(inspector).hasReadFailed()) {
      return tryAnySlot(call);
    }
    // A caller on a stalled replica must not hold a slot while its listing times out.
    return inspector
        .listPrefix(queue.prefix(), "", 1)
        .thenCompose(tickets -> tickets.isEmpty() ? tryAnySlot(call) : waitInQueue(call));
  }

  /**
   * Tries a random slot, and queues if it is held. Unlike listing the free slots, this costs the
   * same for any number of holders. If others were waiting at the time of the grant, the caller
   * returns the slot and queues behind them. It awaits the listing even without a grant, because a
   * provider that cannot read would never see its ticket's turn.
   */
  private CompletionStage<Permit> tryAnySlot(Acquisition<Permit> call) {
    if (call.hasEnded()) {
      return failedFuture(new CancellationException());
    }
    int slot = contender.nextInt(permits);
    Lease lease = call.lease(nameOf(slot));
    AcquireAndList.Calls calls =
        AcquireAndList.of(inspector)
            .start(lease, Duration.ZERO, queue.prefix(), "", TICKETS_LISTED);
    return call.track(
            lease, calls.granted().exceptionallyCompose(e -> failedFuture(definite(call, e))))
        .thenCompose(_ -> calls.listing().get())
        .thenCompose(tickets -> {
          if (lease.checkAlive() && precedesAll(lease, tickets)) {
            return keep(call, lease, slot);
          }
          call.discard(lease);
          return call.hasEnded() ? failedFuture(new CancellationException()) : waitInQueue(call);
        });
  }

  /** The failed call releases the slot, so callers may retry as after any other outage. */
  private static Throwable definite(Acquisition<Permit> call, Throwable failure) {
    return Futures.unwrap(failure) instanceof LeaseIndeterminateException unknown
        ? call.unavailable("its request failed (" + unknown.getMessage() + ")", unknown)
        : failure;
  }

  private static boolean precedesAll(Lease lease, List<LeaseStatus> tickets) {
    long token = lease.fencingToken().orElse(Long.MAX_VALUE);
    return tickets.size() < TICKETS_LISTED
        && tickets.stream().allMatch(ticket -> ticket.fencingToken() > token);
  }

  /**
   * Tries the free slots in random order, each at most once, as long as there are more free slots
   * than waiters.
   */
  private CompletionStage<Permit> tryFreeSlot(Acquisition<Permit> call, List<Integer> candidates) {
    return inspector
        .listPrefix(queue.layout().watched(), "", PERMITS_MAX + permits)
        .thenCompose(leases -> {
          Set<String> held = leases.stream().map(LeaseStatus::name).collect(toSet());
          List<Integer> free = new ArrayList<>(candidates);
          free.removeIf(slot -> held.contains(nameOf(slot)));
          if (free.size() <= waitersAmong(leases)) {
            return failedFuture(call.timeout());
          }
          int slot = free.remove(/* index */ contender.nextInt(free.size()));
          Lease lease = call.lease(nameOf(slot));
          return call.tryTake(lease)
              .thenCompose(granted -> granted ? keep(call, lease, slot) : tryFreeSlot(call, free));
        });
  }

  /** Counts the waiters, except for those that have their permit and are releasing their ticket. */
  private int waitersAmong(List<LeaseStatus> leases) {
    Set<String> owners = new HashSet<>();
    leases.stream().filter(queue::isTicket).forEach(ticket -> owners.add(ticket.owner()));
    leases.stream().filter(it -> !queue.isTicket(it)).forEach(it -> owners.remove(it.owner()));
    return owners.size();
  }

  /**
   * Requests each slot that the queue reserves, normally one, and keeps the first grant. If another
   * caller takes the slot first, the request stays in that slot's queue, so callers without tickets
   * cannot starve it.
   */
  private CompletionStage<Permit> waitInQueue(Acquisition<Permit> call) {
    record Granted(Lease lease, TicketQueue.Turn turn) {}
    Set<Integer> requested = ConcurrentHashMap.newKeySet();
    CompletableFuture<Granted> first = new CompletableFuture<>();
    Consumer<TicketQueue.Turn> request =
        turn -> {
          int slot = Objects.checkIndex(turn.slot(), permits);
          if (!first.isDone() && requested.add(slot)) {
            call.inBackground(() ->
                call.takeRetrying(call.lease(nameOf(slot)), turn.lasts())
                    .thenAccept(lease -> first.complete(new Granted(lease, turn))));
          }
        };
    Subscription place = queue.join(call, SlotTurns.request(permits), request);
    return first.thenCompose(granted -> {
      // Without waiters, a lingering ticket would send newcomers into the queue.
      if (queue.remote().hasWaiters(queue.prefix())) {
        queue.remote().deferRelease(granted.turn().ticket());
      }
      place.close();
      return keep(call, granted.lease(), granted.turn().slot());
    });
  }

  private static CompletionStage<Permit> keep(Acquisition<Permit> call, Lease lease, int slot) {
    return call.keep(List.of(lease), () -> new Permit(lease, slot));
  }

  private String nameOf(int slot) {
    return name + SLOTS + slot;
  }
}
