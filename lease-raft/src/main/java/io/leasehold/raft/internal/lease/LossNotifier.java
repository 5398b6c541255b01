package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.store.logging.QueuedLogger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The loss handlers of a client's leases. Thread-safe. */
final class LossNotifier {

  private static final QueuedLogger LOG = QueuedLogger.of(LossNotifier.class);

  private final Executor executor;

  /** Also keeps a lease with handlers reachable after the application drops its handles. */
  private final Map<Grant.Holder, List<Registration>> registrations = new ConcurrentHashMap<>();

  LossNotifier(Executor executor) {
    this.executor = executor;
  }

  Subscription register(Grant.Holder lease, Consumer<LeaseLost> handler) {
    Registration added = new Registration(handler);
    registrations.merge(
        lease,
        List.of(added),
        (earlier, one) -> Stream.concat(earlier.stream(), one.stream()).toList());
    return () ->
        registrations.computeIfPresent(
            lease,
            (unused, all) -> {
              List<Registration> rest = all.stream().filter(each -> each != added).toList();
              return rest.isEmpty() ? null : rest;
            });
  }

  void deliver(Grant.Holder lease, LeaseLost lost) {
    for (Registration registration : registrations.getOrDefault(lease, List.of())) {
      try {
        executor.execute(() -> call(registration.handler, lost));
      } catch (RejectedExecutionException e) {
        LOG.warn("The provider is closed; an onLost handler was not called for {}", lost, e);
      }
    }
  }

  private static void call(Consumer<LeaseLost> handler, LeaseLost lost) {
    try {
      handler.accept(lost);
    } catch (RuntimeException | Error e) {
      LOG.warn("An onLost handler failed on {}", lost, e);
    }
  }

  /** Has identity, so that a handler may be registered twice. */
  private static final class Registration {
    final Consumer<LeaseLost> handler;

    Registration(Consumer<LeaseLost> handler) {
      this.handler = handler;
    }
  }
}
