package io.leasehold.server.http;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.Resource;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one handle per lease name and owner while the lease is held or requested, so that memory
 * does not grow with the number of names ever used. Confined to the event loop, except for {@link
 * #size} and {@link #held}.
 */
final class Handles {

  private final LeaseProvider leases;
  private final HttpUsage usage;
  private final Executor loop;
  private final Consumer<LeaseLost> onLost;
  private final Map<Key, Handle> handles = new ConcurrentHashMap<>();

  /**
   * Creates an empty set of handles.
   *
   * @param onLost notified of each loss, on the event loop
   */
  Handles(LeaseProvider leases, HttpUsage usage, Executor loop, Consumer<LeaseLost> onLost) {
    this.leases = leases;
    this.usage = usage;
    this.loop = loop;
    this.onLost = onLost;
  }

  /** Returns the handle for an acquire, creating it if needed. Pair with {@link #release}. */
  Handle retain(LeaseSettings settings, Exchange exchange) {
    HttpCaller caller = exchange.caller();
    // All handles share the node's session, so the store cannot tell their identities apart.
    if (settings.reclaim() && caller.identity().isPresent()) {
      throw caller.denial("reclaim with renewal by the node", "send \"renewal\":\"caller\"");
    }
    Key key = new Key(settings.name(), settings.owner());
    Handle handle = find(key.name(), key.owner(), caller);
    if (handle == null) {
      Lease lease = open(settings);
      Subscription counted = usage.take(exchange, Resource.LEASES);
      Subscription losses = lease.onLost(lost -> loop.execute(() -> lost(key, lost)));
      handle = new Handle(lease, losses, counted, caller.identity());
      handles.put(key, handle);
    } else if (!handle.lease.settings().equals(settings)) {
      handle.lease = open(settings);
    }
    retain(handle);
    return handle;
  }

  /** Keeps a handle for one more request. Pair with {@link #release}. */
  void retain(Handle handle) {
    handle.requests++;
  }

  /**
   * Ends a request's use of the handle. The last request first releases a grant whose token no
   * caller has received, which would otherwise be renewed forever.
   */
  void release(Handle handle, Exchange exchange) {
    OptionalLong token = handle.lease.fencingToken();
    if (handle.requests == 1 && token.isPresent() && handle.reportedToken != token.getAsLong()) {
      exchange.then(handle.lease.release(), (_, _) -> release(handle, exchange));
      return;
    }
    handle.requests--;
    dropIfIdle(handle);
  }

  @Nullable Handle find(String name, String owner, HttpCaller caller) {
    Handle handle = handles.get(new Key(name, owner));
    if (handle != null && !handle.isOpenTo(caller)) {
      throw caller.denial(
          "use the grant that owner %s has under another identity".formatted(Quoted.text(owner)),
          "use another owner, or the token that acquired the lease");
    }
    return handle;
  }

  int size() {
    return handles.size();
  }

  /** Returns the number of handles whose lease is held. */
  long held() {
    return handles.values().stream().filter(handle -> handle.lease.checkAlive()).count();
  }

  /**
   * Drops handles that two consecutive sweeps found not held. This is needed because no event
   * reports the end of a lease that is released between its deadline and the loss notification.
   */
  void sweep() {
    for (Handle handle : List.copyOf(handles.values())) {
      boolean ended = handle.requests == 0 && handle.lease.fencingToken().isEmpty();
      if (ended && handle.wasUnheld) {
        handle.reportedToken = 0;
        dropIfIdle(handle);
      }
      handle.wasUnheld = ended;
    }
  }

  private Lease open(LeaseSettings settings) {
    try {
      return leases.lease(settings);
    } catch (IllegalStateException closed) {
      throw Refusal.unavailable("this node is shutting down");
    }
  }

  private void lost(Key key, LeaseLost lost) {
    onLost.accept(lost);
    Handle handle = handles.get(key);
    if (handle != null && handle.reportedToken == lost.fencingToken()) {
      handle.reportedToken = 0;
      dropIfIdle(handle);
    }
  }

  private void dropIfIdle(Handle handle) {
    if (handle.isIdle()) {
      LeaseSettings settings = handle.lease.settings();
      handle.losses.close();
      if (handles.remove(new Key(settings.name(), settings.owner()), handle)) {
        handle.counted.close();
      }
    }
  }

  private record Key(String name, String owner) {}
}
