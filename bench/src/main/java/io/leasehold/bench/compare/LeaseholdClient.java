package io.leasehold.bench.compare;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.raft.ClusterAdmin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** One owner on an embedded member or a remote client. It uses only the public API. */
public final class LeaseholdClient implements MemberClient {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final AtomicInteger OWNERS = new AtomicInteger();

  private final String owner = "client" + OWNERS.incrementAndGet();
  private final Queue<Subscription> watches = new ConcurrentLinkedQueue<>();
  private final LeaseProvider provider;
  private final Supplier<ClusterAdmin> admin;
  private final Runnable onClose;

  LeaseholdClient(LeaseProvider provider, Supplier<ClusterAdmin> admin, Runnable onClose) {
    this.provider = provider;
    this.admin = admin;
    this.onClose = onClose;
  }

  static Contender contender(LeaseProvider provider, String lease, String owner) {
    return new Handle(provider.lease(LeaseSettings.of(lease, owner, TTL)));
  }

  @Override
  public Contender contender(String lease) {
    return contender(provider, lease, owner);
  }

  public Contender timed(String lease) {
    return new Timed(provider.timedLease(lease, owner).orElseThrow());
  }

  public LeaseProvider provider() {
    return provider;
  }

  public LeaseSettings settings(String name) {
    return LeaseSettings.of(name, owner, TTL);
  }

  @Override
  public RecipeLock recipeLock(String name) {
    ReadWriteLease lock = ReadWriteLease.of(provider, settings(name));
    LeaseSemaphore semaphore =
        LeaseSemaphore.of(provider, settings(name + "-semaphore"), RecipeLock.PERMITS);
    return (access, maxWait) ->
        switch (access) {
          case READ -> lock.acquireRead(maxWait);
          case WRITE -> lock.acquireWrite(maxWait);
          case PERMIT -> semaphore.acquire(maxWait);
        };
  }

  @Override
  public boolean isHeld(String lease) {
    return provider.inspector().find(lease).toCompletableFuture().join().isPresent();
  }

  @Override
  public int list(String prefix) {
    return leases(prefix).size();
  }

  @Override
  public int contenders(String name) {
    return leases(name).stream().mapToInt(lease -> 1 + lease.waiters()).sum();
  }

  private List<LeaseStatus> leases(String prefix) {
    List<LeaseStatus> all = new ArrayList<>();
    List<LeaseStatus> page;
    do {
      String after = all.isEmpty() ? "" : all.getLast().name();
      page =
          provider
              .inspector()
              .listPrefix(prefix, after, LeaseInspector.PAGE_SIZE_MAX)
              .toCompletableFuture()
              .join();
      all.addAll(page);
    } while (page.size() == LeaseInspector.PAGE_SIZE_MAX);
    return all;
  }

  @Override
  public void watch(String lease, Runnable onGrant) {
    watches.add(
        provider
            .inspector()
            .watch(
                lease,
                event -> {
                  if (event.kind() == LeaseEvent.Kind.GRANTED) {
                    onGrant.run();
                  }
                }));
  }

  @Override
  public void backup(Path file) {
    var _ = admin.get().backup(file).toCompletableFuture().join();
  }

  @Override
  public void close() {
    watches.forEach(Subscription::close);
    onClose.run();
  }

  private record Timed(TimedLease lease) implements Contender {

    @Override
    public CompletionStage<Boolean> acquire() {
      return lease.acquire(TTL);
    }

    @Override
    public CompletionStage<Boolean> acquire(Duration maxWait) {
      throw new UnsupportedOperationException("a timed lease has no queue");
    }

    @Override
    public CompletionStage<?> release() {
      return lease.release();
    }
  }

  private record Handle(Lease lease) implements Contender {

    @Override
    public CompletionStage<Boolean> acquire() {
      return lease.acquire();
    }

    @Override
    public CompletionStage<Boolean> acquire(Duration maxWait) {
      return lease.acquire(maxWait);
    }

    @Override
    public CompletionStage<?> release() {
      return lease.release();
    }
  }
}
