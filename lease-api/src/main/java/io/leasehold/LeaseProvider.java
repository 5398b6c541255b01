package io.leasehold;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates lease handles for one process and maintains its session with the store. Thread-safe.
 *
 * <p>Use {@code RaftLeases} (module lease-raft) for clusters, and {@link
 * io.leasehold.memory.InMemoryLeases} for tests and single processes. {@code
 * io.leasehold.etcd.EtcdLeases} and {@code io.leasehold.kubernetes.KubernetesLeases} support
 * migration between stores; each lists the contract rules that it does not meet.
 *
 * <p>The threads that run a provider's handlers, observers and dependent stages have the context
 * class loader of the code that built the provider. A recipe's task has that of the code that built
 * the recipe. Its asynchronous tasks, {@code onCancel} actions and dependent stages have that of
 * the recipe or the provider, whichever supplies the thread. A semaphore or read-write lease
 * captures nothing when it is built, and a timeout has its caller's class loader. None of these
 * threads has any inheritable thread-locals.
 *
 * <p>Callback and timer threads are reused, so a callback must undo its changes to thread-locals
 * and to the class loader. Your own {@code threadFactory}, {@code timer} or {@code
 * callbackExecutor} determines the context of its threads. A virtual thread that waits for a
 * carrier does not delay renewals, unless the process lacks threads.
 *
 * <p>Code that runs within a call has the caller's context instead. Examples are a stage that is
 * already complete, and a recipe's {@code onCancel} actions in {@code stepDown} or {@code close}.
 * The rule also does not cover Ratis' threads, which can run the watchers and stages of a bare
 * {@code StoreNode}, or the JDK's, which run the timeouts of a Pekko lease.
 *
 * <p>Semaphores, read-write leases and {@code acquireAll} need your {@code callbackExecutor} for
 * each step, so on its threads use only their asynchronous forms.
 *
 * <p>A wrapper of a provider or its leases must forward the default methods {@code timedLease},
 * {@code checkpoint}, {@code releaseOnClose} and {@code expireOnClose}, and a wrapper of an
 * inspector its three methods for checkpoints. It should also forward {@link Lease#fencingToken()}.
 */
public interface LeaseProvider extends AutoCloseable {

  /**
   * Returns a handle for a lease. No request is sent. Handles with the same name and owner share
   * one grant; a handle's other settings apply to acquires made through that handle.
   *
   * @throws IllegalArgumentException if {@code settings} is null
   * @throws IllegalStateException if this provider is closed
   */
  Lease lease(LeaseSettings settings);

  /**
   * Returns a handle for a lease that is held until a fixed time, independently of this provider's
   * session. No request is sent. A decorator must forward this method.
   *
   * @param owner shown to operators, possibly with a suffix; handles never share a grant
   * @return empty if the store does not support timed leases, which is the default
   * @throws IllegalArgumentException if the name or owner is outside {@link LeaseLimits}
   * @throws IllegalStateException if this provider is closed
   */
  default Optional<TimedLease> timedLease(String name, String owner) {
    return Optional.empty();
  }

  /** Returns the interface for listing, watching and revoking leases. */
  LeaseInspector inspector();

  /**
   * Registers an action that stops work before {@link #close()} ends the leases. Closing runs all
   * actions and then waits for their stages, for at most the longest TTL requested from this
   * provider. A recipe requests its TTL plus its grace. Until then the leases are renewed, and the
   * work can release them. If work is still running then, even those marked with {@link
   * Lease#releaseOnClose()} are left to expire.
   *
   * <p>An action that throws, or whose stage fails, is logged and counts as stopped. If the work
   * may still be running after a failure, leave the stage incomplete.
   *
   * <p>A decorator should forward the action itself, without a wrapper. Otherwise Spring finds only
   * those of its singletons and partition workers that are beans.
   *
   * @param stop starts stopping the work and must not block; its stage completes when the work has
   *     stopped
   * @return a subscription that removes the action when closed
   */
  Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop);

  /**
   * Shuts down gracefully: stops the work registered with {@link #beforeClose}, rejects new
   * acquires with {@link LeaseUnavailableException}, leaves all queues, ends all leases, and stops
   * everything this provider started.
   *
   * <p>A lease that is still held is lost with {@link LeaseLost.Reason#CLOSED}, and is left to
   * expire in the store, because its holder may be in the middle of a step. For an immediate
   * hand-over, release it first, or call {@link Lease#releaseOnClose()}. Singletons, jobs and
   * partitions release their leases once their work has stopped. {@linkplain TimedLease Timed
   * leases} keep their expiry.
   *
   * <p>Returns within a bounded time even without a quorum. Leases that could not be released are
   * then lost with {@link LeaseLost.Reason#CLOSED} and expire in the store. A pending interrupt is
   * preserved and does not shorten the shutdown. A call during another thread's close also waits
   * for the work and the releases. A call from a singleton's or partition's task neither waits for
   * that task nor interrupts it. Idempotent; never throws.
   */
  @Override
  void close();
}
