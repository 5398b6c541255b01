package io.leasehold.partition;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.internal.partition.LeaseNames;
import io.leasehold.internal.provider.DenialObserver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch of a group's leases that repairs itself. An {@link Error} can drop an event, so each
 * audit compares one page of the store with the events so far. If a difference remains until the
 * next audit, the watch starts again. Confined to the worker's event queue after {@link #open}.
 *
 * <p>The worker requests one audit per TTL.
 */
final class GroupWatch implements Subscription {

  private static final int PAGE_SIZE = 256;
  private static final int FINDS_MAX = 16;

  private final LeaseInspector inspector;
  private final LeaseNames names;
  private final Executor events;
  private final Consumer<LeaseEvent> observer;
  private final Runnable onRestart;
  private final Runnable onDenial;
  private final Map<String, Long> tokens = new HashMap<>();
  private final Set<String> differing = new HashSet<>();

  /** The leases that were held before the watched prefix changed, and have had no event since. */
  private final Set<String> unconfirmed = new HashSet<>();

  /** The leases with an event since the pending read began, which that read may not include. */
  private @Nullable Set<String> changed;

  private Subscription watch = () -> {};
  private String prefix;
  private boolean reachedWorkers;
  private String cursor = "";
  private long generation;
  private long audits;

  GroupWatch(
      LeaseInspector inspector,
      LeaseNames names,
      Executor events,
      Consumer<LeaseEvent> observer,
      Runnable onRestart,
      Runnable onDenial) {
    this.onDenial = onDenial;
    this.inspector = inspector;
    this.names = names;
    this.prefix = names.prefix();
    this.events = events;
    this.observer = observer;
    this.onRestart = onRestart;
  }

  void open() {
    open(prefix);
  }

  private void open(String wanted) {
    reachedWorkers = false;
    long opened = generation;
    Executor ifCurrent =
        task ->
            events.execute(() -> {
              if (opened == generation) {
                task.run();
              }
            });
    watch =
        inspector.watchPrefix(
            wanted,
            new DenialObserver(
                event -> ifCurrent.execute(() -> received(event)),
                _ -> ifCurrent.execute(this::denied)));
    prefix = wanted;
  }

  private void received(LeaseEvent event) {
    reachedWorkers |= event.name().startsWith(names.workerPrefix());
    deliver(event);
  }

  /** Reports all known leases as free, because they can no longer be followed. */
  private void denied() {
    reachedWorkers = false;
    List.copyOf(tokens.keySet()).forEach(this::reportFree);
    onDenial.run();
  }

  /** Runs an action if a read finds no lease, which the watch itself does not report. */
  void ifEmpty(Runnable action) {
    var _ =
        inspector
            .listPrefix(prefix, "", 1)
            .thenAccept(page -> {
              if (page.isEmpty()) {
                events.execute(action);
              }
            });
  }

  /** Watches either all of the group's leases or only the workers' ones. Idempotent. */
  void includePartitions(boolean included) {
    String wanted = included ? names.prefix() : names.workerPrefix();
    if (!wanted.equals(prefix)) {
      close();
      // Clear the prefix, so that the next call tries again if opening the watch fails.
      prefix = "";
      differing.clear();
      changed = null;
      tokens.keySet().stream().filter(name -> name.startsWith(wanted)).forEach(unconfirmed::add);
      open(wanted);
    }
  }

  /**
   * Returns whether the watch has reported all held partitions. Their names sort before the
   * workers' leases, so this is true from the first event for a worker.
   */
  boolean isComplete() {
    return reachedWorkers && prefix.equals(names.prefix());
  }

  /**
   * Looks up {@link #unconfirmed} leases and reports those that are free. The watch is reopened
   * when its prefix changes, and misses the releases in between.
   */
  void findMissedReleases() {
    if (!reachedWorkers) {
      return;
    }
    for (String name : unconfirmed.stream().limit(FINDS_MAX).toList()) {
      var _ =
          inspector
              .find(name)
              .thenAccept(lease ->
                  events.execute(() -> {
                    if (lease.filter(it -> !it.revoked()).isEmpty() && unconfirmed.contains(name)) {
                      reportFree(name);
                    } else if (lease
                        .map(LeaseStatus::fencingToken)
                        .equals(Optional.ofNullable(tokens.get(name)))) {
                      unconfirmed.remove(name);
                    }
                  }));
    }
  }

  private void reportFree(String name) {
    deliver(new LeaseEvent(LeaseEvent.Kind.FREE, name, null, null, 0, ""));
  }

  private void deliver(LeaseEvent event) {
    // Notify before recording the event, so that an audit finds a difference if the observer
    // throws.
    observer.accept(event);
    unconfirmed.remove(event.name());
    if (GroupView.isHeld(event)) {
      tokens.put(event.name(), event.fencingToken());
    } else {
      tokens.remove(event.name());
    }
    if (event.kind() == LeaseEvent.Kind.CURRENT) {
      // Prevent a restart while the watch is still reporting its initial state, which a restart
      // would only repeat.
      differing.clear();
    } else {
      differing.remove(event.name());
    }
    if (changed != null) {
      changed.add(event.name());
    }
  }

  /**
   * Compares the next page of stored leases with the events received. If that fails, the next audit
   * reads it again.
   */
  void audit() {
    long audit = ++audits;
    Set<String> ignored = new HashSet<>();
    changed = ignored;
    var _ =
        inspector
            .listPrefix(prefix, cursor, PAGE_SIZE)
            .thenAccept(page ->
                events.execute(() -> {
                  if (audit == audits) {
                    compare(page, ignored);
                  }
                }));
  }

  private void compare(List<LeaseStatus> page, Set<String> ignored) {
    changed = null;
    if (!differing.isEmpty()) {
      restart();
      return;
    }
    String last = page.size() < PAGE_SIZE ? "" : page.getLast().name();
    tokens.keySet().stream()
        .filter(name -> LeaseInspector.NAME_ORDER.compare(name, cursor) > 0)
        .filter(name -> last.isEmpty() || LeaseInspector.NAME_ORDER.compare(name, last) <= 0)
        .forEach(differing::add);
    for (LeaseStatus lease : page) {
      if (lease.revoked() || tokens.getOrDefault(lease.name(), -1L) == lease.fencingToken()) {
        differing.remove(lease.name());
      } else {
        differing.add(lease.name());
      }
    }
    differing.removeAll(ignored);
    cursor = last;
  }

  /**
   * Reopens the watch. A new watch reports only the held leases, so all known ones are first
   * reported as free.
   */
  private void restart() {
    close();
    List.copyOf(tokens.keySet()).forEach(this::reportFree);
    open();
    differing.clear();
    onRestart.run();
  }

  @Override
  public void close() {
    generation++;
    audits++;
    watch.close();
  }
}
