package io.leasehold.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.Subscription;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Event;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.StoreFigures;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A store that can be silently partitioned from its client. A two-way partition drops requests and
 * responses in flight. A one-way partition only delays the responses.
 */
final class PartitionableStore implements MinimalStore {

  private final LeaseStore store;
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private volatile boolean requestsBlocked;
  private volatile boolean responsesBlocked;

  @GuardedBy("itself")
  private final List<Runnable> delayedResponses = new ArrayList<>();

  PartitionableStore(LeaseStore store) {
    this.store = store;
  }

  void partition() {
    requestsBlocked = true;
    responsesBlocked = true;
  }

  /** Keeps executing requests, but delays their responses and drops events. */
  void blockResponses() {
    responsesBlocked = true;
  }

  /** Ends the partition and notifies watchers that they missed events, as LeaseStore requires. */
  void heal() {
    requestsBlocked = false;
    if (responsesBlocked) {
      List<Runnable> late;
      synchronized (delayedResponses) {
        responsesBlocked = false;
        late = List.copyOf(delayedResponses);
        delayedResponses.clear();
      }
      late.forEach(Runnable::run);
      watchers.forEach(watcher -> watcher.replaced(store.status().appliedIndex()));
    }
  }

  @Override
  public String node() {
    return store.node();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    CompletableFuture<BatchReply> reply = new CompletableFuture<>();
    boolean sentWhileBlocked = responsesBlocked;
    if (!requestsBlocked) {
      CompletionStage<BatchReply> _ =
          store
              .propose(batch, attempt)
              .whenComplete((response, failure) -> {
                if (!requestsBlocked) {
                  arrive(sentWhileBlocked, () -> complete(reply, response, failure));
                }
              });
    }
    return reply;
  }

  private void arrive(boolean sentWhileBlocked, Runnable arrival) {
    synchronized (delayedResponses) {
      if (sentWhileBlocked && responsesBlocked) {
        delayedResponses.add(arrival);
        return;
      }
    }
    arrival.run();
  }

  private static void complete(
      CompletableFuture<BatchReply> reply,
      @Nullable BatchReply response,
      @Nullable Throwable failure) {
    if (failure != null) {
      reply.completeExceptionally(failure);
    } else {
      reply.complete(response);
    }
  }

  @Override
  public Subscription watch(Watcher watcher) {
    watchers.add(watcher);
    Subscription listening =
        store.watch(
            new Watcher() {
              @Override
              public void applied(long index, List<Event> events) {
                if (!responsesBlocked) {
                  watcher.applied(index, events);
                }
              }

              @Override
              public void replaced(long index) {
                if (!responsesBlocked) {
                  watcher.replaced(index);
                }
              }

              @Override
              public void leaderChanged(Optional<String> leader) {
                if (!responsesBlocked) {
                  watcher.leaderChanged(leader);
                }
              }

              @Override
              public void stopped(String why) {
                watcher.stopped(why);
              }
            });
    return () -> {
      watchers.remove(watcher);
      listening.close();
    };
  }

  @Override
  public CompletionStage<Reading> readAt(long index) {
    return responsesBlocked ? new CompletableFuture<>() : store.readAt(index);
  }

  @Override
  public CompletionStage<Long> confirmRead() {
    return responsesBlocked ? new CompletableFuture<>() : store.confirmRead();
  }

  @Override
  public StoreStatus status() {
    return store.status();
  }

  @Override
  public StoreFigures figures() {
    return store.figures();
  }

  @Override
  public CompletionStage<Void> addMember(Member member) {
    return store.addMember(member);
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return store.removeMember(id);
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(String to) {
    return store.transferLeadership(to);
  }

  @Override
  public CompletionStage<Long> backup(Path file) {
    return store.backup(file);
  }

  @Override
  public CompletionStage<TableDigest> digestAt(long index) {
    return store.digestAt(index);
  }

  @Override
  public CompletionStage<Long> snapshot() {
    return store.snapshot();
  }
}
