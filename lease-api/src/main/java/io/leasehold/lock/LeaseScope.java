package io.leasehold.lock;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.provider.TransactionCheck;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One or more leases held for the duration of a try-with-resources block. Thread-safe.
 *
 * <pre>{@code
 * try (LeaseScope lease = LeaseScope.acquire(leases, "invoices", ttl, maxWait)) {
 *   while (work.remains() && lease.checkAlive() && !lease.isStopping()) {
 *     work.doNext(lease.fencingToken()); // in one transaction: fence, read, and write
 *   }
 * } // throws LockLostException if the lease was lost before this point
 * }</pre>
 *
 * <p>Each scope has its own generated owner, so scopes exclude each other within one process too,
 * and are not reentrant. A timeout's message says so if another scope of the same provider holds
 * the lease. If the provider closes while a scope is open, the lease is left to expire.
 *
 * <p>Inside a writing Spring transaction, a scope would end before the commit. Every method that
 * acquires one, even asynchronously, throws {@link IllegalStateException} there.
 */
public final class LeaseScope extends HeldLease {

  /** The maximum number of names in one scope. */
  public static final int NAMES_MAX = 100;

  private LeaseScope(List<Lease> leases) {
    super(leases);
  }

  /**
   * Blocks until the lease is acquired. The lease is not held after any exception.
   *
   * @param ttl how long the lease outlives its last renewal; renewal is automatic
   * @param maxWait how long to wait for the lease; zero makes a single attempt
   * @throws TimeoutException if the lease was not acquired within {@code maxWait}
   * @throws LeaseException if the store is unavailable, or if the grant was lost on arrival
   */
  public static LeaseScope acquire(
      LeaseProvider leases, String name, Duration ttl, Duration maxWait)
      throws InterruptedException, TimeoutException {
    if (maxWait == null || maxWait.isNegative()) {
      throw new InvalidLeaseArgumentException("maxWait", "must be zero or more: " + maxWait);
    }
    Lease lease = newHandle(leases, name, ttl);
    // Use LeaseLock because, unlike acquireAll, it works even if all callback threads are busy.
    LeaseLock lock =
        lockOf(
            leases,
            name,
            lease,
            () -> {
              throw lostOnArrival(name);
            });
    if (!lock.tryLock(NANOSECONDS.convert(maxWait), NANOSECONDS)) {
      throw Acquisition.timeout(
          "Lease " + Quoted.text(name), maxWait, LocalHolds.of(leases).named(name));
    }
    return open(leases, lease).orElseThrow(() -> lostOnArrival(name));
  }

  /**
   * Runs a block under the lease if the lease is free, and otherwise skips the block. Makes one
   * attempt, and waits uninterruptibly for the store's response.
   *
   * <pre>{@code
   * boolean ran = LeaseScope.tryAcquire(leases, "report", ttl, lease -> write(lease.fencingToken()));
   * }</pre>
   *
   * <p>The lease is released when the block ends, so an instance whose schedule fires a moment
   * later runs the block again. To run it once per tick, use {@link
   * io.leasehold.singleton.Singleton.Builder#every}.
   *
   * @param ttl how long the lease outlives its last renewal; renewal is automatic
   * @param block runs on the calling thread; its exceptions are thrown after the release
   * @return whether the block ran
   * @throws LockLostException if the lease was lost before the block ended
   * @throws LeaseException if the store is unavailable; the block has not run
   */
  public static boolean tryAcquire(
      LeaseProvider leases, String name, Duration ttl, Consumer<? super LeaseScope> block) {
    Arguments.checkNotNull("block", block);
    Optional<LeaseScope> acquired = tryAcquire(leases, name, ttl);
    if (acquired.isEmpty()) {
      return false;
    }
    try (LeaseScope scope = acquired.get()) {
      block.accept(scope);
    }
    return true;
  }

  /**
   * Like {@link #tryAcquire(LeaseProvider, String, Duration, Consumer)}, for work that returns a
   * value or throws checked exceptions. The caller must close the scope.
   *
   * <pre>{@code
   * Optional<LeaseScope> acquired = LeaseScope.tryAcquire(leases, "report", ttl);
   * if (acquired.isPresent()) {
   *   try (LeaseScope lease = acquired.get()) {
   *     write(lease.fencingToken());
   *   }
   * }
   * }</pre>
   *
   * @param ttl how long the lease outlives its last renewal; renewal is automatic
   * @return empty if the lease is held, even by this thread, or if the grant was lost on arrival
   * @throws LeaseException if the store is unavailable; the lease is not held
   */
  public static Optional<LeaseScope> tryAcquire(LeaseProvider leases, String name, Duration ttl) {
    Lease lease = newHandle(leases, name, ttl);
    return lockOf(leases, name, lease, () -> {}).tryLock() ? open(leases, lease) : Optional.empty();
  }

  /**
   * Blocks until all the leases are acquired. None is held after any exception.
   *
   * <p>All callers acquire in {@link LeaseInspector#NAME_ORDER}, so they cannot deadlock unless
   * they nest scopes. The earlier names are held while waiting for a later one. If one lease is
   * lost afterwards, the scope is no longer alive, but it keeps the others until it is closed.
   *
   * @param names from 1 to {@value #NAMES_MAX} lease names, in any order; duplicates count once
   * @param ttl how long each lease outlives its last renewal; renewal is automatic
   * @param maxWait how long to wait for all leases together; zero makes a single attempt
   * @throws TimeoutException if the leases were not acquired within {@code maxWait}
   * @throws LeaseException if the store is unavailable, or if one lease was lost while waiting for
   *     another
   */
  public static LeaseScope acquireAll(
      LeaseProvider leases, Collection<String> names, Duration ttl, Duration maxWait)
      throws InterruptedException, TimeoutException {
    return Acquisition.await(() -> acquireAllAsync(leases, names, ttl, maxWait));
  }

  /**
   * Like {@link #acquireAll}, but does not block. The stage fails with the same exceptions.
   * Cancelling or timing out its {@linkplain CompletionStage#toCompletableFuture() future}
   * withdraws the request. So does ending a derived stage, unless another stage or thread waits for
   * the grant. Neither releases a grant that has arrived: the action that receives it runs, and
   * must release it. {@link #use} does that for you.
   */
  public static CompletionStage<LeaseScope> acquireAllAsync(
      LeaseProvider leases, Collection<String> names, Duration ttl, Duration maxWait) {
    return acquireAllAsync(leases, names, ttl, maxWait, Contender.SYSTEM_TIMER, RandomIds.SHARED);
  }

  /**
   * Like {@link #acquireAllAsync(LeaseProvider, Collection, Duration, Duration)}, for deterministic
   * tests.
   *
   * @param timer ends the wait
   * @param random chooses the owner's suffix. Do not seed two generators alike, because calls with
   *     the same suffix would share their grants
   */
  public static CompletionStage<LeaseScope> acquireAllAsync(
      LeaseProvider leases,
      Collection<String> names,
      Duration ttl,
      Duration maxWait,
      Timer timer,
      RandomGenerator random) {
    List<String> sorted = sorted(names);
    String first = sorted.getFirst();
    String others = sorted.size() > 1 ? " with " + (sorted.size() - 1) + " more" : "";
    Contender contender =
        new Contender(leases, LeaseSettings.of(first, "scope", ttl), timer, random);
    TransactionCheck.beforeLocking(leases, first);
    return Acquisition.start(
        contender,
        "Lease " + Quoted.text(first) + others,
        holds -> sorted.stream().flatMap(name -> holds.named(name).stream()).findFirst(),
        maxWait,
        call -> takeInOrder(call, sorted.stream().map(call::lease).toList()));
  }

  /**
   * Runs asynchronous work under a scope or permit, and releases it when the work's stage
   * completes. This is the asynchronous form of try-with-resources.
   *
   * <p>If the result's {@linkplain CompletionStage#toCompletableFuture() future} is cancelled or
   * times out before the grant, the request is withdrawn and the work does not start. Work that has
   * started is not cancelled, and keeps the lease until its stage completes.
   *
   * @param acquisition the stage of {@link #acquireAllAsync}, {@link LeaseSemaphore} or {@link
   *     ReadWriteLease}. The grant of any other stage is released on arrival
   * @param work runs on the thread that completes the acquisition. Its stage must not complete
   *     while the work is still running, as it would with {@code orTimeout}
   * @return completes after the release. Fails with the first of the acquisition's, the work's and
   *     {@link #close()}'s exceptions
   */
  public static <H extends HeldLease, T extends @Nullable Object> CompletionStage<T> use(
      CompletionStage<H> acquisition, Function<? super H, ? extends CompletionStage<T>> work) {
    return Span.run(acquisition, work);
  }

  /**
   * Returns the fencing token of one of this scope's leases. It does not change after a loss or a
   * release.
   *
   * @throws InvalidLeaseArgumentException if the scope has no such lease
   */
  public long fencingToken(String name) {
    Arguments.checkNotNull("name", name);
    for (Grant grant : grants()) {
      if (grant.name().equals(name)) {
        return grant.token();
      }
    }
    throw new InvalidLeaseArgumentException(
        "name",
        "is not in this scope: %s; use one of its names, such as %s"
            .formatted(Quoted.text(name), Quoted.text(grants().getFirst().name())));
  }

  /** Ends an acquisition with a scope of the given leases. */
  static CompletionStage<LeaseScope> keep(Acquisition<LeaseScope> call, List<Lease> leases) {
    return call.keep(leases, () -> new LeaseScope(leases));
  }

  private static Lease newHandle(LeaseProvider leases, String name, Duration ttl) {
    return leases.lease(
        LeaseSettings.of(name, "scope-" + UUID.randomUUID(), ttl).withAcquireRetries(1));
  }

  private static LeaseLock lockOf(
      LeaseProvider leases, String name, Lease lease, Runnable onLostGrant) {
    return new LeaseLock(lease, () -> TransactionCheck.beforeLocking(leases, name), onLostGrant);
  }

  private static LeaseUnavailableException lostOnArrival(String name) {
    return new LeaseUnavailableException(
        "Lease %s was not acquired, because its grant was lost on arrival; try again unless the provider has closed"
            .formatted(Quoted.text(name)),
        null);
  }

  /** Returns the scope of a granted lease, or empty if the lease is already lost. */
  private static Optional<LeaseScope> open(LeaseProvider leases, Lease granted) {
    LeaseScope scope = new LeaseScope(List.of(granted));
    if (!scope.checkAlive()) {
      var _ = scope.release();
      return Optional.empty();
    }
    LocalHolds.of(leases).add(scope);
    return Optional.of(scope);
  }

  private static CompletionStage<LeaseScope> takeInOrder(
      Acquisition<LeaseScope> call, List<Lease> leases) {
    CompletionStage<?> taken = CompletableFuture.completedFuture(null);
    for (Lease lease : leases) {
      taken = taken.thenCompose(_ -> call.take(lease));
    }
    return taken.thenCompose(_ -> keep(call, leases));
  }

  private static List<String> sorted(Collection<String> names) {
    Arguments.checkNotNull("names", names);
    names.forEach(name -> Arguments.check("name", LeaseLimits.faultInName(name)));
    List<String> distinct = names.stream().distinct().sorted(LeaseInspector.NAME_ORDER).toList();
    if (distinct.isEmpty() || distinct.size() > NAMES_MAX) {
      throw new InvalidLeaseArgumentException(
          "names", "must have from 1 to " + NAMES_MAX + " entries, but has " + distinct.size());
    }
    return distinct;
  }
}
