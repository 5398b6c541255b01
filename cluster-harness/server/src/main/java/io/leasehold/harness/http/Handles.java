package io.leasehold.harness.http;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one handle per lease name and owner while the lease is held or requested, so that memory
 * does not grow with the number of names ever used. Confined to the event loop.
 */
final class Handles {

  private final LeaseProvider leases;
  private final Executor loop;
  private final Consumer<LeaseLost> onLost;
  private final Map<Key, Handle> handles = new HashMap<>();

  /**
   * Creates an empty set of handles.
   *
   * @param onLost notified of each loss, on the event loop
   */
  Handles(LeaseProvider leases, Executor loop, Consumer<LeaseLost> onLost) {
    this.leases = leases;
    this.loop = loop;
    this.onLost = onLost;
  }

  /** Returns the handle for an acquire, creating it if needed. Pair with {@link #release}. */
  Handle retain(LeaseSettings settings) {
    Key key = new Key(settings.name(), settings.owner());
    Handle handle = handles.get(key);
    if (handle == null) {
      Lease lease = open(settings);
      Subscription losses = lease.onLost(lost -> loop.execute(() -> lost(key, lost)));
      handle = new Handle(lease, losses);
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

  /** Ends a request's use of the handle. Does not release the lease. */
  void release(Handle handle) {
    handle.requests--;
    dropIfIdle(handle);
  }

  @Nullable Handle find(String name, String owner) {
    return handles.get(new Key(name, owner));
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
      handles.remove(new Key(settings.name(), settings.owner()), handle);
    }
  }

  private record Key(String name, String owner) {}
}
