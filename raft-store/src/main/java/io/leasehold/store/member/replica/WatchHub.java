package io.leasehold.store.member.replica;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.store.core.Event;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.LeaseStore.Watcher;
import io.leasehold.store.protocol.Watchers;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies this node's watchers: of entries in log order on the apply thread, and of leader changes
 * on the thread that detects them. Thread-safe.
 */
final class WatchHub {

  private static final QueuedLogger LOG = QueuedLogger.of(WatchHub.class);

  private final Watchers watchers = new Watchers();
  private volatile Optional<String> stopped = Optional.empty();
  private final Consumer<Throwable> fatal;

  /**
   * @param fatal is called when a full heap has made a watcher miss a notification
   */
  WatchHub(Consumer<Throwable> fatal) {
    this.fatal = fatal;
  }

  /**
   * @param filter the leases whose entries the watcher needs, or null for all entries
   */
  Subscription add(Watcher watcher, @Nullable NameFilter filter) {
    Subscription registration = watchers.add(watcher, filter);
    stopped.ifPresent(watcher::stopped);
    return registration;
  }

  void applied(long index, List<Event> events) {
    if (!events.isEmpty()) {
      notifyWatchers(watchers.of(events), watcher -> watcher.applied(index, events));
    }
  }

  void replaced(long index) {
    notifyWatchers(watchers.all(), watcher -> watcher.replaced(index));
  }

  void leaderChanged(Optional<String> leader) {
    notifyWatchers(watchers.all(), watcher -> watcher.leaderChanged(leader));
  }

  /** Sends the final notification, which later subscribers also receive. */
  void stopped(String why) {
    stopped = Optional.of(why);
    notifyWatchers(watchers.all(), watcher -> watcher.stopped(why));
  }

  /**
   * A watcher's bug must not affect the replica or other watchers. A full heap is different: the
   * node's own sessions are watchers, and must not continue with a gap.
   */
  private void notifyWatchers(List<Watcher> recipients, Consumer<Watcher> notification) {
    for (Watcher each : recipients) {
      try {
        notification.accept(each);
      } catch (RuntimeException | Error e) {
        if (e instanceof OutOfMemoryError && !Threads.isShortage(e)) {
          fatal.accept(e);
        }
        LOG.error("A watcher threw an exception and may have missed events", e);
      }
    }
  }
}
