package io.leasehold.store.member.replica;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.core.Event;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.LeaseStore.Watcher;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Notifies this node's watchers: of entries in log order on the apply thread, and of leader changes
 * on the thread that detects them. Thread-safe.
 */
final class WatchHub {

  private static final QueuedLogger LOG = QueuedLogger.of(WatchHub.class);

  private final List<Registration> watchers = new CopyOnWriteArrayList<>();
  private volatile Optional<String> stopped = Optional.empty();
  private final Consumer<Throwable> fatal;

  /**
   * @param fatal is called when a full heap has made a watcher miss a notification
   */
  WatchHub(Consumer<Throwable> fatal) {
    this.fatal = fatal;
  }

  /** Compared by identity, so that duplicate subscriptions can be closed independently. */
  private final class Registration implements Subscription {

    private final Watcher watcher;

    Registration(Watcher watcher) {
      this.watcher = watcher;
    }

    @Override
    public void close() {
      watchers.remove(this);
    }
  }

  Subscription add(Watcher watcher) {
    Registration registration = new Registration(watcher);
    watchers.add(registration);
    stopped.ifPresent(watcher::stopped);
    return registration;
  }

  void applied(long index, List<Event> events) {
    if (!events.isEmpty()) {
      notifyWatchers(watcher -> watcher.applied(index, events));
    }
  }

  void replaced(long index) {
    notifyWatchers(watcher -> watcher.replaced(index));
  }

  void leaderChanged(Optional<String> leader) {
    notifyWatchers(watcher -> watcher.leaderChanged(leader));
  }

  /** Sends the final notification, which later subscribers also receive. */
  void stopped(String why) {
    stopped = Optional.of(why);
    notifyWatchers(watcher -> watcher.stopped(why));
  }

  /**
   * A watcher's bug must not affect the replica or other watchers. A full heap is different: the
   * node's own sessions are watchers, and must not continue with a gap.
   */
  private void notifyWatchers(Consumer<Watcher> notification) {
    for (Registration each : watchers) {
      try {
        notification.accept(each.watcher);
      } catch (RuntimeException | Error e) {
        if (e instanceof OutOfMemoryError && !Threads.isShortage(e)) {
          fatal.accept(e);
        }
        LOG.error("A watcher threw an exception and may have missed events", e);
      }
    }
  }
}
