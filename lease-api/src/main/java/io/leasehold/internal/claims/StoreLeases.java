package io.leasehold.internal.claims;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.CallbackThreads;
import io.leasehold.internal.provider.Callbacks;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.provider.SuspendDetector;
import io.leasehold.time.ExecutorTimer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A provider on a {@link ClaimStore}. It has no inspector, reclaim or FIFO queue. Thread-safe. */
public final class StoreLeases implements LeaseProvider {

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(3);

  private final LeaseClient client;
  private final Duration closeLimit;
  private final Runnable closeThreads;
  private final Subscription log = LogQueue.SHARED.open();
  private final RunningWork work = new RunningWork();

  /**
   * @param closeLimit how long {@link #close()} waits for releases
   * @param closeThreads runs as the last step of closing
   */
  StoreLeases(LeaseClient client, Duration closeLimit, Runnable closeThreads) {
    this.client = client;
    this.closeLimit = closeLimit;
    this.closeThreads = closeThreads;
    RandomIds.reseed();
  }

  /**
   * Returns a provider on the system clock. Its daemon threads, {@code lease-timer}, {@code
   * lease-requests}, {@code lease-watches} and {@code lease-callbacks}, stop when it closes.
   *
   * @param closed runs when the provider closes
   */
  public static StoreLeases inRealTime(ClaimStore store, Runnable closed) {
    ExecutorTimer timer = new ExecutorTimer("lease-timer");
    CallbackThreads threads = new CallbackThreads();
    Callbacks callbacks = new Callbacks(threads);
    RequestThread requests = new RequestThread("lease-requests");
    RequestThread watches = new RequestThread("lease-watches");
    LeaseClient client =
        new LeaseClient(store, System::nanoTime, timer, callbacks, requests, watches);
    Subscription suspends =
        SuspendDetector.start(
            timer, suspend -> client.run(() -> client.suspended(suspend.duration())));
    return new StoreLeases(
        client,
        CLOSE_LIMIT,
        () -> {
          suspends.close();
          requests.close();
          watches.close();
          callbacks.closeTimer(timer, timer::close);
          threads.close();
          closed.run();
        });
  }

  /**
   * {@inheritDoc}
   *
   * @throws InvalidLeaseArgumentException if the settings enable reclaim or have a value
   */
  @Override
  public Lease lease(LeaseSettings settings) {
    Arguments.checkNotNull("settings", settings);
    if (settings.reclaim()) {
      throw new InvalidLeaseArgumentException(
          "reclaim", "must be false: this store cannot determine which process is newer");
    }
    if (!settings.value().isEmpty()) {
      throw new InvalidLeaseArgumentException(
          "value", "must be empty: this store does not keep values; omit it or use the Raft store");
    }
    return Lockable.under(work, client.call(() -> newHandle(settings)));
  }

  private Lease newHandle(LeaseSettings settings) {
    return client
        .states()
        .newHandle(
            settings,
            client.refusal(),
            () -> new LeaseState(client, settings.name(), settings.owner()));
  }

  /**
   * Not supported.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  public LeaseInspector inspector() {
    throw new UnsupportedOperationException(
        "This backend has no inspector; use etcdctl or kubectl, see docs/integrations.md");
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return work.add(stop);
  }

  @Override
  public void close() {
    work.run();
    boolean workStopped = work.hasStopped();
    Futures.awaitUninterruptibly(client.call(() -> client.close(workStopped)), closeLimit);
    client.run(client::abandon);
    closeThreads.run();
    log.close();
  }
}
