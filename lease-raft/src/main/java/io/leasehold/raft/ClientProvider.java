package io.leasehold.raft;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.ProviderAtExit;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.raft.internal.lease.LeaseClient;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.logging.QueuedLogger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls and the shutdown that embedded and remote providers share. Thread-safe. */
final class ClientProvider implements LeaseProvider {

  private static final QueuedLogger LOG = QueuedLogger.of(ClientProvider.class);

  private final ClientRuntime runtime;
  private final LeaseClient client;
  private final Duration requestTimeout;
  private final long closeWaitNanos;
  private final List<AutoCloseable> closedLast;
  private final RunningWork work;
  private final ProviderAtExit atExit;
  private final AtomicReference<@Nullable Thread> closer = new AtomicReference<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile @Nullable CompletableFuture<Void> longStep;

  /**
   * @param closedLast the provider's resources, in closing order
   */
  ClientProvider(
      Transport transport,
      ClientRuntime runtime,
      Supplier<SessionId> newSessionIds,
      ClientSettings settings,
      ClientMetrics meters,
      List<AutoCloseable> closedLast) {
    this.runtime = runtime;
    this.client = new LeaseClient(transport, runtime, newSessionIds, settings, meters);
    this.requestTimeout = settings.requestTimeout();
    this.closeWaitNanos = settings.closeTimeout().plusMillis(500).toNanos();
    this.closedLast = closedLast;
    this.work = new RunningWork(settings.ticksMax());
    this.atExit = new ProviderAtExit(work, client::usesLocks);
  }

  ClientRuntime runtime() {
    return runtime;
  }

  RunningWork work() {
    return work;
  }

  ProviderAtExit atExit() {
    return atExit;
  }

  LeaseClient client() {
    return client;
  }

  /** Makes a request that succeeds only with a quorum, and while the strand and its timer work. */
  CompletionStage<?> readWithQuorum() {
    return StallCheck.around(runtime, () -> client.probe(Placeholders.PROBED_LEASE));
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    Arguments.checkNotNull("settings", settings);
    if (runtime.isClosing()) {
      throw new IllegalStateException("This provider is closed; start a new one");
    }
    return Lockable.under(work, client.lease(settings));
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    work.allow(requestTimeout);
    return Optional.of(client.timedLease(name, owner));
  }

  @Override
  public LeaseInspector inspector() {
    return client.inspector();
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return work.add(stop);
  }

  boolean isClosed() {
    return closer.get() != null;
  }

  @Override
  public void close() {
    Thread first = closer.compareAndExchange(null, Thread.currentThread());
    if (first == null) {
      try {
        shutDown();
      } finally {
        ended.complete(null);
      }
    } else if (!first.equals(Thread.currentThread()) && AbortWatch.start().isEmpty()) {
      // Not on a task's thread, because the first close may be waiting for that task.
      awaitConcurrentClose();
    }
  }

  private void shutDown() {
    // Clear the flag so that an interrupted thread still releases its leases.
    boolean interrupted = Thread.interrupted();
    work.run();
    try {
      if (!client.close(work.hasStopped()).get(closeWaitNanos, TimeUnit.NANOSECONDS)) {
        LOG.info(
            "No quorum confirmed the close; any leases of this node expire after their TTL, unless it records their release");
      }
    } catch (InterruptedException _) {
      interrupted = true;
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "The leases of this node could not be released in time; they expire after their TTL", e);
    }
    client.loseRemaining();
    client.failTimedCalls();
    closeAll(closedLast);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  static void closeAll(List<AutoCloseable> resources) {
    for (AutoCloseable resource : resources) {
      try {
        resource.close();
      } catch (Exception e) {
        LOG.warn("Closing {} failed", resource, e);
      }
    }
  }

  /** Wraps the one step of the close that limits itself. A concurrent close waits beyond it. */
  AutoCloseable longStep(Runnable step) {
    return () -> {
      CompletableFuture<Void> done = new CompletableFuture<>();
      longStep = done;
      try {
        step.run();
      } finally {
        done.complete(null);
      }
    };
  }

  private void awaitConcurrentClose() {
    Duration rest = Duration.ofNanos(2 * closeWaitNanos);
    boolean inTime = Futures.awaitUninterruptibly(ended, work.limit().plus(rest));
    CompletableFuture<Void> step = longStep;
    if (!inTime && step != null) {
      step.join();
      inTime = Futures.awaitUninterruptibly(ended, rest);
    }
    if (!inTime) {
      LOG.warn("Timed out waiting for another thread to close this provider");
    }
  }
}
