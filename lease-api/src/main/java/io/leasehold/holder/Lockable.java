package io.leasehold.holder;

import io.leasehold.Internal;
import io.leasehold.Lease;
import io.leasehold.concurrent.ShutdownSafeLogger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The superclass of a provider's state for one lease name and owner. It has the {@link LockGate} of
 * that lease, so both are garbage-collected together. Thread-safe.
 *
 * <p>A lock has only a {@link Lease}, which may be an application's decorator. A decorator hides
 * the handle's type, need not forward new methods, and may replace any argument or result. So the
 * state identifies itself through a thread-local, during a call of {@link Lease#fencingToken()}.
 *
 * @hidden
 */
@Internal
public abstract class Lockable {

  private static final ThreadLocal<@Nullable AtomicReference<@Nullable Lockable>> LOOKUP =
      new ThreadLocal<>();

  private @Nullable LockGate gate;

  /** Creates a state without a gate, because most leases are never used as locks. */
  protected Lockable() {}

  /** Returns the gate of the state behind a handle, or a new one for a third-party provider. */
  public static LockGate gateOf(Lease lease) {
    Lockable state = behind(lease);
    return state == null ? new LockGate(lease) : state.gate();
  }

  /** Returns the state behind a handle, or null for a third-party provider or a mock. */
  public static @Nullable Lockable behind(Lease lease) {
    if (lease.getClass().getName().contains("$MockitoMock$")) {
      return null; // The call would consume one of the results that a user's test has stubbed.
    }
    AtomicReference<@Nullable Lockable> found = new AtomicReference<>();
    LOOKUP.set(found);
    try {
      var unused = lease.fencingToken();
    } catch (RuntimeException | AssertionError e) {
      // A fake or a decorator may reject this call before an acquire.
      if (found.get() == null) {
        ShutdownSafeLogger.of(Lease.class)
            .log(
                System.Logger.Level.WARNING,
                "fencingToken() of %s threw before an acquire, so locks of the same name and owner may not exclude each other; forward that call, or share one lock"
                    .formatted(lease.getClass().getName()),
                e);
      }
    } finally {
      LOOKUP.remove();
    }
    return found.get();
  }

  /** Must be called by the provider's {@link Lease#fencingToken()}. */
  public final void identify() {
    AtomicReference<@Nullable Lockable> found = LOOKUP.get();
    if (found != null) {
      found.compareAndSet(null, this);
    }
  }

  private synchronized LockGate gate() {
    if (gate == null) {
      gate = new LockGate(this);
    }
    return gate;
  }
}
