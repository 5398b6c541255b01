package io.leasehold.store.member.replica;

import io.leasehold.store.logging.QueuedLogger;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Publishes changes of the leader to the replica's components and the log. Thread-safe.
 *
 * <p>Reads the leader itself and publishes on one thread at a time, so that a late event cannot
 * leave a deposed leader announced. Never blocks, because callers may hold Ratis' locks.
 */
final class LeaderAnnouncer {

  private static final QueuedLogger LOG = QueuedLogger.of(LeaderAnnouncer.class);

  private final String node;
  private final Supplier<Optional<String>> current;
  private final Consumer<Optional<String>> components;
  private final AtomicInteger requests = new AtomicInteger();
  private volatile Optional<String> announced = Optional.empty();

  /**
   * @param current returns the leader that the status reports
   */
  LeaderAnnouncer(
      String node, Supplier<Optional<String>> current, Consumer<Optional<String>> components) {
    this.node = node;
    this.current = current;
    this.components = components;
  }

  /** Publishes the leader if it has changed, or leaves that to a thread that is publishing. */
  void refresh() {
    if (requests.getAndIncrement() > 0) {
      return;
    }
    try {
      int seen;
      do {
        seen = requests.get();
        publish(current.get());
      } while (!requests.compareAndSet(seen, 0));
    } catch (RuntimeException | Error e) {
      requests.set(0);
      throw e;
    }
  }

  private void publish(Optional<String> leader) {
    if (!announced.equals(leader)) {
      announced = leader;
      LOG.info("node {}: {}", node, leader.map(id -> id + " leads").orElse("no leader is known"));
      components.accept(leader);
    }
  }
}
