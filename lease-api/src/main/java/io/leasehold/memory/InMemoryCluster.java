package io.leasehold.memory;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.CallbackThreads;
import io.leasehold.internal.provider.Callbacks;
import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Simulates several processes that share a lease store, for testing how an application handles
 * lease loss. Each node is a {@link InMemoryLeases provider} with its own session, so nodes exclude
 * each other as processes do. Thread-safe.
 *
 * <pre>{@code
 * VirtualTime time = new VirtualTime();
 * InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
 * Lease lease = cluster.node("n1").lease(settings);
 * lease.acquire();
 *
 * cluster.disconnect("n1");
 * time.advance(settings.ttl());
 *
 * assertThat(lease.checkAlive()).isFalse();
 * }</pre>
 *
 * <p>On virtual time the cluster is deterministic. Scheduled tasks run on the thread that advances
 * time. The store responds to a connected node immediately, and a call's immediate effects,
 * including callbacks, are complete when it returns. Delays elapse only when time is advanced. In
 * particular, a contended acquire is retried after {@link LeaseSettings#acquireRetryDelay()}, twice
 * by default, so calling {@code join()} without advancing time blocks forever. A single attempt
 * completes immediately:
 *
 * <pre>{@code
 * LeaseSettings once = settings.withAcquireRetries(1);
 * boolean acquired = cluster.node("n2").lease(once).acquire().toCompletableFuture().join();
 * }</pre>
 *
 * <p>The blocking methods of a {@link io.leasehold.Checkpoint} never wait for virtual time. On a
 * disconnected or paused node they fail immediately and without effect, whereas the asynchronous
 * ones wait for ten seconds. A change then fails with an unknown outcome, and still takes effect if
 * the node returns while it holds the lease.
 *
 * <p>Callbacks therefore nest. Hundreds of waiters that each release in their callback, such as the
 * readers queued behind a writer, can overflow the stack; test those in real time.
 *
 * <p>On virtual time, a singleton, a job or partitions use their node's {@link #timer} by default.
 * Give them an asynchronous task. See docs/unit-tests.md.
 *
 * <p>On the system clock, callbacks run on separate threads and may wait for each other.
 */
public final class InMemoryCluster implements AutoCloseable {

  private static final int TOKEN_BASE_SHIFT = 20;

  private final SharedStore store;
  private final Timer applicationTimer;
  private final Runnable closeThreads;
  private final Map<String, InMemoryLeases> nodes = new LinkedHashMap<>();

  private InMemoryCluster(
      Ticker ticker,
      Timer timer,
      Timer applicationTimer,
      Callbacks callbacks,
      long tokenBase,
      Runnable closeThreads) {
    this.store = new SharedStore(ticker, timer, callbacks, tokenBase);
    this.applicationTimer = applicationTimer;
    this.closeThreads = closeThreads;
  }

  /** Returns a cluster on virtual time. Its tokens are 1, 2, 3 and so on. */
  public static InMemoryCluster onVirtualTime(VirtualTime time) {
    return onVirtualTime(time, 0);
  }

  /**
   * Returns a cluster on virtual time.
   *
   * @param tokenBase all tokens are greater than this
   */
  public static InMemoryCluster onVirtualTime(VirtualTime time, long tokenBase) {
    return onVirtualTime(time, tokenBase, Runnable::run);
  }

  static InMemoryCluster onVirtualTime(VirtualTime time, long tokenBase, Executor callbacks) {
    requireNonNull(time, "time");
    return new InMemoryCluster(
        time, time, time, new Callbacks(callbacks), requireTokenBase(tokenBase), () -> {});
  }

  /** Returns a cluster on the system clock, with greater tokens than earlier clusters. */
  public static InMemoryCluster inRealTime() {
    return inRealTime(Clock.systemUTC().instant().getEpochSecond() << TOKEN_BASE_SHIFT);
  }

  /**
   * Returns a cluster on the system clock.
   *
   * @param tokenBase all tokens are greater than this
   */
  public static InMemoryCluster inRealTime(long tokenBase) {
    requireTokenBase(tokenBase);
    ExecutorTimer timer = new ExecutorTimer("lease-timer");
    // Separate, so that a blocking task delays no renewal or loss. Its thread starts on first use.
    ExecutorTimer applicationTimer = new ExecutorTimer("lease-node-timer");
    CallbackThreads threads = new CallbackThreads();
    Callbacks callbacks = new Callbacks(threads);
    return new InMemoryCluster(
        System::nanoTime,
        timer,
        applicationTimer,
        callbacks,
        tokenBase,
        () -> {
          applicationTimer.close();
          callbacks.closeTimer(timer, timer::close);
          threads.close();
        });
  }

  private static long requireTokenBase(long tokenBase) {
    if (tokenBase < 0) {
      throw new IllegalArgumentException("the token base must not be negative: " + tokenBase);
    }
    return tokenBase;
  }

  /**
   * Returns a node's provider. Starts the node on first use, and restarts it with a new session
   * after a close or crash.
   */
  public InMemoryLeases node(String name) {
    requireNonNull(name, "name");
    return store.call(() -> {
      InMemoryLeases running = nodes.get(name);
      if (running == null || running.client().hasEnded()) {
        running = newNode(name, () -> {});
        nodes.put(name, running);
      }
      return running;
    });
  }

  /**
   * Returns a timer that pauses and crashes with a node. Pass it to the builder of a singleton, a
   * job or partitions, and schedule the steps of their asynchronous tasks on it. A paused holder
   * then overlaps with its successor, as in production. A task's own thread is never paused.
   *
   * <p>Like {@link #node}, this starts or restarts the node. A crash stops the timer permanently,
   * so get a new one for the restarted node. Closing the node's provider does not stop it.
   *
   * <p>On virtual time, that time is also a job's default clock. On the system clock, all nodes'
   * timers share one thread, so close the recipes before the cluster stops that thread.
   */
  public Timer timer(String node) {
    return node(node).client().timer();
  }

  InMemoryLeases newNode(String name, Runnable closed) {
    NodeTimer timer = new NodeTimer(store.ticker(), applicationTimer);
    return store.call(() -> new InMemoryLeases(new LeaseClient(store, name, timer), closed));
  }

  /**
   * Silently partitions a node from the store in both directions. The node loses its leases at
   * their local deadlines, and the store expires them after their TTL.
   */
  public void disconnect(String node) {
    with(node, LeaseClient::disconnect);
  }

  /** Heals the partition made by {@link #disconnect} and delivers the node's pending requests. */
  public void reconnect(String node) {
    with(node, LeaseClient::reconnect);
  }

  /**
   * Simulates a crash: no lease is released, no further callback runs, and pending stages never
   * complete. A recipe stops too only if it uses the node's {@link #timer}.
   */
  public void crash(String node) {
    with(node, LeaseClient::crash);
  }

  /**
   * Pauses a node while time continues, like a long GC pause or SIGSTOP. Its timers and callbacks
   * wait for {@link #resume}. {@code checkAlive} may still be called, and returns the result that
   * the node would see immediately after resuming.
   *
   * <p>A recipe pauses too only if it uses the node's {@link #timer}. On any other timer it notices
   * the loss and cancels its task, which can hide missing fencing.
   */
  public void pause(String node) {
    with(node, LeaseClient::pause);
  }

  /** Ends a {@link #pause} and runs the overdue timers and callbacks. */
  public void resume(String node) {
    with(node, LeaseClient::resume);
  }

  private void with(String name, Consumer<LeaseClient> action) {
    store.run(() -> {
      InMemoryLeases leases = nodes.get(name);
      if (leases == null) {
        throw new IllegalArgumentException("no such node: " + name);
      }
      action.accept(leases.client());
    });
  }

  /** Closes all nodes and stops the threads. Idempotent; never throws. */
  @Override
  public void close() {
    store.run(() -> nodes.values().forEach(leases -> leases.client().close(true)));
    closeThreads.run();
  }
}
