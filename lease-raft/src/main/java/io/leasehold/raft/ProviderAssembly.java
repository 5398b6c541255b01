package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.Backstop;
import io.leasehold.raft.internal.runtime.CallbackExecutor;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.FallbackExecutor;
import io.leasehold.raft.internal.runtime.SharedTimer;
import io.leasehold.raft.internal.runtime.SystemClocks;
import io.leasehold.raft.internal.runtime.WorkerThreads;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.Timer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts a provider's threads and collects the resources that it must close. Not thread-safe. */
final class ProviderAssembly {

  private final String name;
  private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
  private SharedTimer.@Nullable Share deadlines;

  private ProviderAssembly(String name) {
    this.name = name;
  }

  /**
   * Runs the steps of a start, and closes their resources if one fails.
   *
   * @param name the node or client, for thread names
   */
  static <P> P run(String name, Function<ProviderAssembly, P> steps) {
    ProviderAssembly assembly = new ProviderAssembly(name);
    Subscription log = LogQueue.SHARED.open();
    try {
      P provider = steps.apply(assembly);
      assembly.closeLast(log);
      return provider;
    } catch (RuntimeException | Error e) {
      ClientProvider.closeAll(assembly.opened);
      log.close();
      throw e;
    }
  }

  /** Adds a resource that closes before those added so far. */
  void closeFirst(AutoCloseable resource) {
    opened.add(0, resource);
  }

  /** Adds a resource that closes after those added so far. */
  void closeLast(AutoCloseable resource) {
    opened.add(resource);
  }

  /**
   * @param callbacks the application's executor, if it set one
   * @param onFatalError receives an {@link Error} from the strand
   */
  ClientRuntime startRuntime(
      Timer timer,
      WorkerThreads threads,
      @Nullable Executor callbacks,
      Consumer<Throwable> onFatalError) {
    ClientRuntime.Pools pools = startPools(timer, threads, callbacks);
    // Separate from the callbacks' queue, whose tasks may all be blocked waiting for the strand.
    WorkerThreads.Share overflow = threads.open("lease-strand-" + name);
    closeLast(overflow);
    return new ClientRuntime(SystemClocks.ticker(), timer, pools, overflow, onFatalError);
  }

  private ClientRuntime.Pools startPools(
      Timer timer, WorkerThreads threads, @Nullable Executor application) {
    deadlines = SystemClocks.deadlineTimer();
    closeLast(deadlines);
    CallbackExecutor ownCallbacks = new CallbackExecutor(name, timer, threads);
    CallbackExecutor ownLosses = CallbackExecutor.forLosses(name, deadlines, threads);
    CallbackExecutor reads = CallbackExecutor.forReads(name, timer, threads);
    Executor callbacks = ownCallbacks;
    Executor losses = ownLosses;
    if (application != null) {
      callbacks = FallbackExecutor.forCallbacks(application, ownCallbacks, timer);
      FallbackExecutor guarded = FallbackExecutor.forLosses(application, ownLosses, deadlines);
      closeLast(guarded::awaitStarts);
      losses = guarded;
    }
    closeLast(ownLosses);
    closeLast(reads);
    closeLast(ownCallbacks);
    return new ClientRuntime.Pools(callbacks, losses, reads, new Backstop(deadlines, ownLosses));
  }

  ClientProvider startProvider(
      Transport transport,
      ClientRuntime runtime,
      Supplier<SessionId> newSessionIds,
      ClientSettings settings,
      ClientMetrics metrics,
      boolean shutdownHook) {
    ClientProvider provider =
        new ClientProvider(transport, runtime, newSessionIds, settings, metrics, opened);
    requireNonNull(deadlines).onSuspend(provider.client()::suspended);
    if (shutdownHook) {
      closeLast(provider.atExit().close(provider::close));
    }
    return provider;
  }
}
