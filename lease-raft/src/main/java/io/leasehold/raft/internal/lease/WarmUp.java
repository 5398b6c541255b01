package io.leasehold.raft.internal.lease;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.codec.ScratchStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Acquires and releases a lease on a {@link ScratchStore}, so that a new JVM has loaded and linked
 * that code before the application's first call. Performs no I/O and starts no thread.
 */
public final class WarmUp {

  private static final Duration TIME = Duration.ofSeconds(10);

  private WarmUp() {}

  /** Returns whether the lease was granted and released. */
  public static boolean run() {
    ClientRuntime runtime =
        new ClientRuntime(() -> 0, (_, _) -> () -> {}, Runnable::run, Runnable::run, _ -> {});
    LeaseClient client =
        new LeaseClient(
            new Scratch(new ScratchStore()),
            runtime,
            () -> new SessionId(0, 1),
            new ClientSettings(0.2, TIME, TIME, TIME, 1),
            ClientMetrics.NONE);
    Lease lease = client.lease(LeaseSettings.of("warm-up", "warm-up", TIME));
    return lease.acquire().toCompletableFuture().getNow(false)
        && lease.release().toCompletableFuture().isDone();
  }

  private record Scratch(ScratchStore store) implements Transport {

    @Override
    public String node() {
      return "warm-up";
    }

    @Override
    public boolean isScratch() {
      return true;
    }

    @Override
    public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
      return CompletableFuture.completedFuture(store.apply(batch));
    }

    @Override
    public Subscription watch(LeaseStore.Watcher subscriber) {
      return () -> {};
    }

    @Override
    public Subscription watch(NameFilter leases, LeaseStore.Watcher subscriber) {
      return () -> {};
    }

    @Override
    public CompletionStage<View> readAt(long index) {
      return CompletableFuture.failedFuture(new UnsupportedOperationException("no reads"));
    }

    @Override
    public Optional<String> notReadyReason() {
      return Optional.empty();
    }
  }
}
