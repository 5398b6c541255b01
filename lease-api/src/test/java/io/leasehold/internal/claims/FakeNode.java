package io.leasehold.internal.claims;

import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * A client process of a {@link FakeStore}, with fault injection. Undeliverable messages are queued
 * in order, as on a stalled connection. Thread-safe.
 */
final class FakeNode implements ClaimStore {

  private final String name;
  private final FakeStore store;
  private final VirtualTime time;
  private final StoreLeases leases;
  private final Queue<Runnable> unsent = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> undelivered = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> postponed = new ConcurrentLinkedQueue<>();
  private volatile boolean outboundBlocked;
  private volatile boolean inboundBlocked;
  private volatile boolean paused;
  private volatile boolean ended;

  FakeNode(String name, FakeStore store, VirtualTime time) {
    this.name = name;
    this.store = store;
    this.time = time;
    this.leases =
        VirtualLeases.on(this, time, this::schedule, this::whenNotPaused, () -> ended = true);
  }

  StoreLeases leases() {
    return leases;
  }

  boolean hasEnded() {
    return ended;
  }

  // --- Faults ---------------------------------------------------------------------------------

  void disconnect() {
    outboundBlocked = true;
    inboundBlocked = true;
  }

  void deafen() {
    inboundBlocked = true;
  }

  void reconnect() {
    outboundBlocked = false;
    inboundBlocked = false;
    catchUp();
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    drain(postponed);
    catchUp();
  }

  void crash() {
    outboundBlocked = true;
    inboundBlocked = true;
    paused = true;
    ended = true;
  }

  private void catchUp() {
    if (!outboundBlocked) {
      drain(unsent);
    }
    if (!inboundBlocked && !paused) {
      drain(undelivered);
    }
  }

  private static void drain(Queue<Runnable> tasks) {
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
    }
  }

  private Timer.Cancellable schedule(Duration delay, Runnable task) {
    return time.schedule(delay, () -> whenNotPaused(task));
  }

  private void whenNotPaused(Runnable task) {
    if (paused) {
      postponed.add(task);
    } else {
      task.run();
    }
  }

  private <R> CompletionStage<R> request(Supplier<R> onServer) {
    CompletableFuture<R> response = new CompletableFuture<>();
    Runnable request =
        () -> {
          R value = onServer.get();
          deliver(() -> response.complete(value));
        };
    if (outboundBlocked) {
      unsent.add(request);
    } else {
      request.run();
    }
    return response;
  }

  private void deliver(Runnable message) {
    if (inboundBlocked || paused) {
      undelivered.add(message);
    } else {
      message.run();
    }
  }

  // --- The store as this node sees it ---------------------------------------------------------

  @Override
  public Claim claim(LeaseSettings settings) {
    return new FakeClaim(settings);
  }

  @Override
  public Subscription watch(String lease, Runnable freed) {
    Runnable hint = () -> deliver(freed);
    CompletionStage<Boolean> unusedResult =
        request(() -> {
          store.watch(lease, hint);
          return true;
        });
    return () -> {
      CompletionStage<Boolean> unusedEnd =
          request(() -> {
            store.unwatch(lease, hint);
            return true;
          });
    };
  }

  private final class FakeClaim implements Claim {

    private final LeaseSettings settings;

    FakeClaim(LeaseSettings settings) {
      this.settings = settings;
    }

    @Override
    public CompletionStage<OptionalLong> ask() {
      return request(
          () -> store.claim(settings.name(), this, settings.owner(), name, settings.ttl()));
    }

    @Override
    public CompletionStage<Optional<LeaseLost.Reason>> renew() {
      return request(() -> store.renew(settings.name(), this, settings.ttl()));
    }

    @Override
    public CompletionStage<Void> giveBack() {
      return request(
              () -> {
                store.giveBack(settings.name(), this);
                return true;
              })
          .thenAccept(_ -> {});
    }
  }
}
