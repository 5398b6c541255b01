package io.leasehold.raft.internal.transport;

import io.leasehold.Subscription;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.ProposeException;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.SessionId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Connects a client to the replica in the same process. Reads run on the calling thread. */
public record LocalTransport(LeaseStore store) implements Transport {

  @Override
  public String node() {
    return store.node();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    return store.propose(batch, attempt);
  }

  @Override
  public Subscription watch(LeaseStore.Watcher subscriber) {
    return store.watch(subscriber);
  }

  @Override
  public CompletionStage<View> readAt(long index) {
    return store.readAt(index).thenApply(LocalView::new);
  }

  @Override
  public Optional<String> notReadyReason() {
    return store.status().waitsFor();
  }

  private record LocalView(LeaseStore.Reading table) implements View {
    @Override
    public CompletionStage<LeaseStore.Moment> find(String name) {
      return read(() -> table.find(name));
    }

    @Override
    public CompletionStage<LeaseStore.Moment> page(String prefix, String after, int limit) {
      return read(() -> table.page(prefix, after, limit));
    }

    @Override
    public CompletionStage<LeaseStore.Moment> all() {
      return read(table::all);
    }

    @Override
    public CompletionStage<ClaimPage> claims(SessionId session, Optional<Claim> after, int limit) {
      return read(() -> table.claims(session, after, limit));
    }

    private static <T> CompletionStage<T> read(Supplier<T> read) {
      try {
        return CompletableFuture.completedFuture(read.get());
      } catch (ProposeException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
  }
}
