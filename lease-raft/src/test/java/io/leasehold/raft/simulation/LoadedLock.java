package io.leasehold.raft.simulation;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.lock.HeldLease;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A lock with the steady load that {@link ProgressSimulation} puts on it. The load is about half of
 * the lock's capacity, if it has one, so that three times as much is an overload.
 */
enum LoadedLock {
  LEASE(1, 8, 50),
  /** Ends its wait by cancellation, like {@code LeaseLock} and Spring's lock registries. */
  CANCELLED_LEASE(1, 8, 50),
  /** A lease that is held for less time than a hand-over takes. */
  BRIEF_LEASE(1, 30, 1),
  ONE_NAME(1, 8, 50),
  SEVERAL_NAMES(1, 8, 50),
  ONE_PERMIT(1, 6, 50),
  FOUR_PERMITS(4, 24, 50),
  MANY_PERMITS(64, 60, 500),
  READ_WRITE(1, 60, 50);

  static final Duration TTL = Duration.ofSeconds(10);
  static final Duration MAX_WAIT = Duration.ofSeconds(3);

  private static final LeaseSettings SETTINGS = LeaseSettings.of("lock", "caller", TTL);
  private static final List<String> NAME = List.of(SETTINGS.name());

  final int permits;
  final int callsPerSecond;
  final Duration hold;

  LoadedLock(int permits, int callsPerSecond, int holdMillis) {
    this.permits = permits;
    this.callsPerSecond = callsPerSecond;
    this.hold = Duration.ofMillis(holdMillis);
  }

  /** One process's instance of the lock. */
  interface Instance {
    /** Waits for up to {@link #MAX_WAIT}. Only the read-write lease distinguishes writes. */
    CompletionStage<Grant> acquire(boolean write);
  }

  /** A granted call, with the lease names or semaphore slots that it holds. */
  record Grant(List<?> resources, boolean shared, BooleanSupplier alive, Runnable release) {

    static Grant of(List<?> resources, boolean shared, HeldLease held) {
      return new Grant(resources, shared, held::checkAlive, held::release);
    }

    boolean conflictsWith(Grant other) {
      return !(shared && other.shared)
          && !Collections.disjoint(resources, other.resources)
          && alive.getAsBoolean()
          && other.alive.getAsBoolean();
    }
  }

  Instance open(LeaseProvider leases, Timer timer, RandomGenerator random) {
    return switch (this) {
      case LEASE, CANCELLED_LEASE, BRIEF_LEASE -> _ -> acquireLease(leases, timer, random);
      case ONE_NAME, SEVERAL_NAMES -> _ -> acquireScope(leases, timer, random);
      case ONE_PERMIT, FOUR_PERMITS, MANY_PERMITS -> {
        LeaseSemaphore semaphore = LeaseSemaphore.of(leases, SETTINGS, permits, timer, random);
        // Slots are taken modulo the permit count, so that an excess permit conflicts with a valid
        // one.
        yield _ ->
            semaphore
                .acquireAsync(MAX_WAIT)
                .thenApply(permit -> Grant.of(List.of(permit.slot() % permits), false, permit));
      }
      case READ_WRITE -> {
        ReadWriteLease lease = ReadWriteLease.of(leases, SETTINGS, timer, random);
        yield write ->
            (write ? lease.acquireWriteAsync(MAX_WAIT) : lease.acquireReadAsync(MAX_WAIT))
                .thenApply(scope -> Grant.of(NAME, !write, scope));
      }
    };
  }

  private CompletionStage<Grant> acquireLease(
      LeaseProvider leases, Timer timer, RandomGenerator random) {
    Lease lease = leases.lease(SETTINGS.withOwner("caller" + random.nextLong()));
    CompletionStage<Boolean> response = lease.acquire(MAX_WAIT);
    if (this == CANCELLED_LEASE) {
      var _ = timer.schedule(MAX_WAIT, () -> response.toCompletableFuture().cancel(false));
    }
    return response.thenCompose(granted ->
        granted
            ? completedFuture(new Grant(NAME, false, lease::checkAlive, lease::release))
            : failedFuture(new TimeoutException()));
  }

  private CompletionStage<Grant> acquireScope(
      LeaseProvider leases, Timer timer, RandomGenerator random) {
    List<String> names =
        this == ONE_NAME ? NAME : random.ints(3, 0, 4).mapToObj(i -> "name" + i).toList();
    return LeaseScope.acquireAllAsync(leases, names, TTL, MAX_WAIT, timer, random)
        .thenApply(scope -> Grant.of(names, false, scope));
  }
}
