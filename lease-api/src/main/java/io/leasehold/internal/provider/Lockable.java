package io.leasehold.internal.provider;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.RunningWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The superclass of a provider's state for one lease name and owner. It has the {@link LockGate} of
 * that lease, so both are garbage-collected together. Thread-safe.
 *
 * <p>A lock has only a {@link Lease}, which may be an application's decorator. A decorator hides
 * the handle's type, need not forward new methods, and may replace any argument or result. So the
 * state identifies itself through a thread-local, during a call of {@link Lease#fencingToken()},
 * {@link Lease#remaining()} or {@link Lease#onLost}. If no call reaches it, locks use {@link
 * NamedGates}.
 */
public abstract class Lockable {

  private static final ThreadLocal<@Nullable List<Lockable>> LOOKUP = new ThreadLocal<>();

  private @Nullable LockGate gate;
  private volatile @Nullable RunningWork work;

  /** A built-in provider's own handle, which needs no lookup. */
  public interface Handle {
    /** Returns the state that this handle shares with the others of its name and owner. */
    Lockable state();
  }

  /** Creates a state without a gate, because most leases are never used as locks. */
  protected Lockable() {}

  /** Returns whether this state has the name and owner of the given settings. */
  protected abstract boolean matches(LeaseSettings settings);

  /** Returns an object that all states of one provider share, and no others. */
  protected abstract Object client();

  /**
   * Records that a scope, lock or permit has the current grant, if the provider's exit waits for
   * those. The record ends with the grant.
   *
   * @param holder the thread whose blocking call has taken it, or null to leave that as it is
   */
  protected void locked(@Nullable Thread holder) {}

  /** Tells a handle's provider that a scope, lock or permit has just taken over its grant. */
  public static void reportHeld(Lease lease) {
    Optional.ofNullable(behind(lease)).ifPresent(state -> state.locked(null));
  }

  /** Like {@link #reportHeld}, on the thread that will do the work. */
  public static void reportLocked(Lease lease) {
    Optional.ofNullable(behind(lease)).ifPresent(state -> state.locked(Thread.currentThread()));
  }

  /** Makes a provider's new handle count towards the limit of its work, and lead to that work. */
  public static Lease under(RunningWork work, Lease handle) {
    work.allow(handle.settings().ttl());
    ((Handle) handle).state().work = work;
    return handle;
  }

  /** Returns the work of a handle's provider, however that is decorated. */
  public static Optional<RunningWork> workBehind(Lease lease) {
    return Optional.ofNullable(behind(lease)).map(state -> state.work);
  }

  /** Returns the gate of all locks that may share a grant with a lock on this lease. */
  public static LockGate gateOf(Lease lease) {
    if (lease instanceof Handle handle) {
      return handle.state().gate(null);
    }
    Lockable state = behind(lease);
    LeaseSettings settings = settingsOf(lease);
    if (state == null) {
      return settings == null ? new LockGate(lease, null) : NamedGates.of(settings);
    }
    // A decorator that forwards only while it is held has hidden this state from earlier locks.
    return state.gate(settings == null ? null : NamedGates.find(settings));
  }

  /** Returns the state behind a handle, or null if the handle cannot be identified. */
  public static @Nullable Lockable behind(Lease lease) {
    if (lease instanceof Handle handle) {
      return handle.state();
    }
    if (isMock(lease)) {
      return null;
    }
    LeaseSettings settings = settingsOf(lease);
    List<Lockable> ofToken = readBy(lease::fencingToken);
    Lockable own = matching(settings, ofToken);
    if (own != null) {
      return own;
    }
    List<Lockable> ofDeadline = readBy(lease::remaining);
    own = matching(settings, ofDeadline);
    if (own != null) {
      return own;
    }
    if (!ofDeadline.isEmpty()) {
      // The decorator shows another name or owner than its lease has.
      return common(ofToken, ofDeadline).orElse(ofDeadline.getFirst());
    }
    if (settings == null) {
      return ofToken.isEmpty() ? null : ofToken.getFirst();
    }
    List<Lockable> ofLoss = readBy(() -> subscribeBriefly(lease));
    own = matching(settings, ofLoss);
    return own == null ? common(ofToken, ofLoss).orElse(null) : own;
  }

  /** Even a decorator that hides a lease until it is held must forward a subscription. */
  private static Subscription subscribeBriefly(Lease lease) {
    Subscription subscription = lease.onLost(_ -> {});
    subscription.close();
    return subscription;
  }

  private static Optional<Lockable> common(List<Lockable> some, List<Lockable> others) {
    return some.stream().filter(others::contains).findFirst();
  }

  private static @Nullable Lockable matching(
      @Nullable LeaseSettings settings, List<Lockable> states) {
    return settings == null
        ? null
        : states.stream().filter(state -> state.matches(settings)).findFirst().orElse(null);
  }

  private static List<Lockable> readBy(Supplier<?> call) {
    List<Lockable> states = new ArrayList<>(1);
    LOOKUP.set(states);
    try {
      var _ = tryCall(call);
    } finally {
      LOOKUP.remove();
    }
    return states;
  }

  /** Returns null for a mock, and for a fake without settings. */
  public static @Nullable LeaseSettings settingsOf(Lease lease) {
    return isMock(lease) ? null : tryCall(lease::settings);
  }

  private static <T> @Nullable T tryCall(Supplier<T> call) {
    try {
      return call.get();
    } catch (RuntimeException | AssertionError _) {
      return null; // A fake or a decorator may reject a call, especially before an acquire.
    }
  }

  /** A call of a mock would consume a result that a user's test has stubbed. */
  private static boolean isMock(Lease lease) {
    return lease.getClass().getName().contains("$MockitoMock$");
  }

  /**
   * Must be called by the provider's {@code fencingToken}, {@code remaining} and {@code onLost}.
   */
  public final void identify() {
    List<Lockable> states = LOOKUP.get();
    if (states != null && !states.contains(this)) {
      states.add(this);
    }
  }

  private synchronized LockGate gate(@Nullable LockGate ofEarlierLocks) {
    if (gate == null) {
      gate = ofEarlierLocks == null ? new LockGate(this, null) : ofEarlierLocks;
    }
    return gate;
  }
}
