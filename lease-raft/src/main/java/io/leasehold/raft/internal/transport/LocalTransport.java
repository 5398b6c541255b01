package io.leasehold.raft.internal.transport;

import io.leasehold.Subscription;
import io.leasehold.holder.NameFilter;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.ProposeException;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.ReplyKind;
import io.leasehold.store.core.SessionId;
import java.util.ArrayList;
import java.util.List;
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
    return store.watch(new WithoutReplies(subscriber));
  }

  @Override
  public Subscription watch(NameFilter leases, LeaseStore.Watcher subscriber) {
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

  /** Omits the events that a command's reply reports, which are most of them under load. */
  private record WithoutReplies(LeaseStore.Watcher subscriber) implements LeaseStore.Watcher {

    @Override
    public void applied(long index, List<Event> events) {
      List<Event> others = new ArrayList<>();
      String previousName = "";
      for (Event event : events) {
        if (!ReplyKind.reports(event, previousName)) {
          others.add(event);
        }
        previousName = event.name();
      }
      subscriber.applied(index, others);
    }

    @Override
    public void replaced(long index) {
      subscriber.replaced(index);
    }

    @Override
    public void leaderChanged(Optional<String> leader) {
      subscriber.leaderChanged(leader);
    }

    @Override
    public void stopped(String why) {
      subscriber.stopped(why);
    }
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
