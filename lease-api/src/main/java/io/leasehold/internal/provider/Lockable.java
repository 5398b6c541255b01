package io.leasehold.internal.provider;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The superclass of a provider's state for one lease name and owner. It has the {@link LockGate} of
 * that lease, so both are garbage-collected together. Thread-safe.
 *
 * <p>A lock has only a {@link Lease}, which may be an application's decorator. A decorator hides
 * the handle's type, need not forward new methods, and may replace any argument or result. So the
 * state identifies itself through a thread-local, during a call of {@link Lease#fencingToken()}.
 */
public abstract class Lockable {

  private static final ThreadLocal<@Nullable List<Lockable>> LOOKUP = new ThreadLocal<>();

  /** The classes of lease that have had their warning. Weak, so that they can be unloaded. */
  private static final Set<Class<?>> WARNED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private @Nullable LockGate gate;

  /** Creates a state without a gate, because most leases are never used as locks. */
  protected Lockable() {}

  /** Returns whether this state has the name and owner of the given settings. */
  protected abstract boolean matches(LeaseSettings settings);

  /**
   * Returns the gate of the state behind a handle, or a new one if there is none. Warns once per
   * class unless the handle leads to exactly one state.
   */
  public static LockGate gateOf(Lease lease) {
    return gateOf(lease, choose(lease, find(lease, true)));
  }

  private static LockGate gateOf(Lease lease, @Nullable Lockable state) {
    return state == null ? new LockGate(lease) : state.gate();
  }

  /** Like {@link #gateOf(Lease)}, but does not warn, since no other lock has this owner. */
  public static LockGate gateOfUniqueOwner(Lease lease) {
    return gateOf(lease, behind(lease));
  }

  /** Returns the state behind a handle, or null for a third-party provider or a mock. */
  public static @Nullable Lockable behind(Lease lease) {
    return choose(lease, allBehind(lease));
  }

  /**
   * Returns the states that a handle reads, in order. A decorator may read its own only while the
   * lease is held.
   */
  public static List<Lockable> allBehind(Lease lease) {
    return find(lease, false);
  }

  private static List<Lockable> find(Lease lease, boolean warns) {
    if (lease.getClass().getName().contains("$MockitoMock$")) {
      return List.of(); // The call would consume a result that a user's test has stubbed.
    }
    List<Lockable> states = new ArrayList<>(1);
    Throwable failure = null;
    LOOKUP.set(states);
    try {
      var _ = lease.fencingToken();
    } catch (RuntimeException | AssertionError e) {
      failure = e; // A fake or a decorator may reject this call before an acquire.
    } finally {
      LOOKUP.remove();
    }
    if (warns && states.size() != 1 && WARNED.add(lease.getClass())) {
      warn(lease, states.size(), failure);
    }
    return List.copyOf(states);
  }

  /**
   * Chooses by the handle's settings, if a decorator reads other leases too. Without a match, as
   * when it also changes the name, the first state is safer than none: a wrong gate makes unrelated
   * locks wait, but private gates would let two locks share a grant.
   */
  public static @Nullable Lockable choose(Lease lease, List<Lockable> states) {
    if (states.size() <= 1) {
      return states.isEmpty() ? null : states.get(0);
    }
    Lockable first = states.get(0);
    try {
      LeaseSettings settings = lease.settings();
      return states.stream().filter(state -> state.matches(settings)).findFirst().orElse(first);
    } catch (RuntimeException | AssertionError fakeWithoutSettings) {
      return first;
    }
  }

  private static void warn(Lease lease, int states, @Nullable Throwable failure) {
    String problem =
        states == 0
            ? "did not reach a built-in provider before an acquire, so locks of the same name and owner may not exclude each other"
            : "reads several leases, so unrelated locks may block each other, and locks of the same name and owner may not exclude each other";
    ShutdownSafeLogger.of(Lease.class)
        .log(
            System.Logger.Level.WARNING,
            "fencingToken() of %s %s. Give each lock, and each key of each lock registry, its own owner, on every lease that it acquires. If the class acquires only one lease, you can instead share one lock or registry, or always forward that call to that lease alone, on the calling thread"
                .formatted(lease.getClass().getName(), problem),
            failure);
  }

  /** Must be called by the provider's {@link Lease#fencingToken()}. */
  public final void identify() {
    List<Lockable> states = LOOKUP.get();
    if (states != null && !states.contains(this)) {
      states.add(this);
    }
  }

  private synchronized LockGate gate() {
    if (gate == null) {
      gate = new LockGate(this);
    }
    return gate;
  }
}
