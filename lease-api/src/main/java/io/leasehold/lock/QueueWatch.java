package io.leasehold.lock;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.internal.queue.QueueView;
import io.leasehold.time.Timer;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link QueueView} current while a provider has waiters that follow a queue. All instances
 * of a recipe share it, since a watch per waiter would make the work quadratic. Thread-safe.
 */
final class QueueWatch {

  /**
   * How long an unused watch stays open, so that steady traffic does not reread the queue. That of
   * a long queue closes immediately, or each former waiter would receive the events of all later
   * ones.
   */
  static final Duration LINGER = Duration.ofSeconds(1);

  /**
   * The open watches by prefix. Only its provider and its waiters refer to a watch strongly, so
   * this map keeps neither watches nor providers from being garbage-collected. The map's lock also
   * guards the mutable fields.
   */
  private static final Map<LeaseProvider, Map<String, WeakReference<QueueWatch>>> OPEN =
      new WeakHashMap<>();

  private final LeaseInspector inspector;
  private final QueueView view;
  private final Runnable unlist;
  private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
  private final Set<Consumer<Throwable>> users = new LinkedHashSet<>();
  private Timer.Cancellable closing = () -> {};

  private QueueWatch(LeaseProvider provider, String prefix, QueueView view) {
    this.inspector = provider.inspector();
    this.view = view;
    var ofProvider = OPEN.computeIfAbsent(provider, _ -> new HashMap<>());
    var entry = new WeakReference<>(this);
    ofProvider.put(prefix, entry);
    this.unlist = () -> ofProvider.remove(prefix, entry);
  }

  static @Nullable QueueWatch find(LeaseProvider provider, String prefix) {
    synchronized (OPEN) {
      var entry = OPEN.getOrDefault(provider, Map.of()).get(prefix);
      return entry == null ? null : entry.get();
    }
  }

  /**
   * Returns the provider's watch of a prefix, which stays open until the user has left.
   *
   * @param user is notified if the watch fails
   */
  static QueueWatch join(
      LeaseProvider provider,
      String prefix,
      Supplier<QueueView> newView,
      Consumer<Throwable> user) {
    QueueWatch watch;
    QueueWatch existing;
    Timer.Cancellable closing;
    synchronized (OPEN) {
      existing = find(provider, prefix);
      watch = existing != null ? existing : new QueueWatch(provider, prefix, newView.get());
      watch.users.add(user);
      closing = watch.closing;
    }
    closing.cancel();
    if (existing == null) {
      try {
        watch.subscription.complete(
            watch.inspector.watchPrefix(
                prefix, new DenialObserver(watch::onEvent, watch::fail, watch::onWholeState)));
      } catch (RuntimeException | Error e) {
        watch.fail(e);
      }
    }
    return watch;
  }

  QueueView view() {
    return view;
  }

  void leave(Consumer<Throwable> user, Timer timer) {
    synchronized (OPEN) {
      if (!users.remove(user) || !users.isEmpty()) {
        return;
      }
    }
    if (view.isLong()) {
      closeIfUnused();
      return;
    }
    Timer.Cancellable scheduled = timer.schedule(LINGER, this::closeIfUnused);
    synchronized (OPEN) {
      closing = scheduled;
    }
  }

  private void closeIfUnused() {
    synchronized (OPEN) {
      if (!users.isEmpty()) {
        return;
      }
      unlist.run();
    }
    var _ = subscription.thenAccept(Subscription::close);
  }

  private void onEvent(LeaseEvent event) {
    try {
      view.apply(event).forEach(Runnable::run);
      if (event.kind() == LeaseEvent.Kind.REVOKED) {
        checkRevocation(event);
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void onWholeState(List<LeaseEvent> state) {
    try {
      view.applyWholeState(state).forEach(Runnable::run);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void checkRevocation(LeaseEvent event) {
    var _ =
        inspector
            .find(event.name())
            .thenApply(
                found -> found.filter(it -> it.fencingToken() == event.fencingToken()).isPresent())
            .exceptionally(_ -> false)
            .thenAccept(held -> view.revocationChecked(event, held).forEach(Runnable::run));
  }

  /**
   * Closes the watch and fails its waiters. Otherwise new callers would keep the watch open, and an
   * event that it has missed could block them indefinitely.
   */
  private void fail(Throwable cause) {
    List<Consumer<Throwable>> affected;
    synchronized (OPEN) {
      unlist.run();
      affected = List.copyOf(users);
    }
    var _ = subscription.thenAccept(Subscription::close);
    affected.forEach(user -> user.accept(cause));
  }
}
