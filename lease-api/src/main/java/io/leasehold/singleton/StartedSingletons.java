package io.leasehold.singleton;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.Lockable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Tracks singletons of one provider, name and owner. They share a grant, so the lease does not
 * separate their tasks. This class admits one task at a time, and keeps the other singletons from
 * releasing its grant, because a release reports no loss. Thread-safe.
 */
final class StartedSingletons {

  /**
   * Has one entry per source of each group that has a reachable singleton. Weak, so that a provider
   * that is never closed can be collected.
   */
  private static final Map<Key, WeakReference<Group>> GROUPS = new WeakHashMap<>();

  /** The source of leases that cannot be identified: different providers may wrap the same one. */
  private static final Object ANY_PROVIDER = new Object();

  private StartedSingletons() {}

  /** Counts a singleton as started until {@link Registration#stopRequested}. */
  static Registration register(LeaseProvider provider, Lease lease) {
    Lockable state = Lockable.behind(lease);
    LeaseSettings settings = lease.settings();
    Object unknown = Lockable.settingsOf(lease) == null ? provider : ANY_PROVIDER;
    Key key = new Key(state == null ? unknown : state, settings);
    synchronized (GROUPS) {
      Group group = groupOf(key);
      if (group == null) {
        // A decorator that forwards only while it is held has hidden its state from earlier ones.
        Group earlier =
            lease instanceof Lockable.Handle ? null : groupOf(new Key(unknown, settings));
        group = earlier == null ? new Group() : earlier;
        GROUPS.remove(key); // put() would keep an equal key that is about to be collected
        GROUPS.put(key, new WeakReference<>(group));
        group.keys.add(key);
      }
      Registration registration = new Registration(group, group.started > 0 && !group.reported);
      group.reported |= registration.isFirstDuplicate;
      group.started++;
      return registration;
    }
  }

  private static @Nullable Group groupOf(Key key) {
    WeakReference<Group> known = GROUPS.get(key);
    return known == null ? null : known.get();
  }

  static final class Registration {
    final boolean isFirstDuplicate;
    private final Group group;
    private boolean stopping;
    private long releasesBeforeAcquire;

    private Registration(Group group, boolean isFirstDuplicate) {
      this.group = group;
      this.isFirstDuplicate = isFirstDuplicate;
    }

    /** Makes the next singleton a replacement instead of a duplicate. Idempotent. */
    void stopRequested() {
      synchronized (GROUPS) {
        if (!stopping && --group.started == 0) {
          group.reported = false;
        }
        stopping = true;
      }
    }

    /**
     * Call before each acquire. Returns false while another singleton has a task, even one that has
     * lost its grant: holding the lease without running would keep other nodes waiting.
     *
     * @param acquireAgain runs after a result of false, once another singleton has called {@link
     *     #release}
     */
    boolean mayAcquire(Runnable acquireAgain) {
      synchronized (GROUPS) {
        if (awaitsOtherTask()) {
          group.retries().put(this, acquireAgain);
          return false;
        }
        releasesBeforeAcquire = group.releases;
        return true;
      }
    }

    boolean awaitsOtherTask() {
      Admitted admitted = group.admitted;
      return admitted != null && admitted.by() != this;
    }

    /**
     * Keeps the other singletons from starting a task and from releasing this grant, until this one
     * calls {@link #release}.
     *
     * @param acquireAgain runs once a new acquire would be ordered behind their releases
     * @return false if one of them has a task, or has called that method since the acquire. The
     *     provider may still have that release queued, and it would end this grant
     */
    boolean retain(Tenure tenure, Runnable acquireAgain) {
      synchronized (GROUPS) {
        if (group.releasing > 0 || awaitsOtherTask()) {
          group.retries().put(this, acquireAgain);
          return false;
        }
        if (group.releases == releasesBeforeAcquire) {
          group.admitted = new Admitted(this, tenure);
          return true;
        }
      }
      acquireAgain.run();
      return false;
    }

    /**
     * Whether another singleton of the group has a release pending. For example, A stops and
     * releases the shared lease while its replacement B starts. B may still see {@code
     * checkAlive()} return true for A's grant, which is about to end, so B must wait for the result
     * of its own acquire.
     */
    boolean awaitsOtherRelease() {
      Release last = group.lastRelease;
      return last != null && last.by() != this && !last.ended().get();
    }

    /** Releases the lease, or leaves that to another singleton that retains the current grant. */
    CompletionStage<Void> release(Lease lease) {
      Admitted other;
      synchronized (GROUPS) {
        if (!awaitsOtherTask()) {
          group.admitted = null;
        }
        other = group.admitted;
        group.releasing++;
      }
      // Outside the lock, because a provider may block or run callbacks.
      try {
        if (other != null && other.tenure().isHeld()) {
          return CompletableFuture.completedStage(null);
        }
        CompletionStage<Void> released = lease.release();
        Release release = new Release(this, new AtomicBoolean());
        group.lastRelease = release;
        released.whenComplete((_, _) -> release.ended().set(true));
        return released;
      } finally {
        List<Runnable> due;
        synchronized (GROUPS) {
          group.releasing--;
          group.releases++;
          due = group.retries == null ? List.of() : List.copyOf(group.retries.values());
          group.retries = null;
        }
        due.forEach(Runnable::run);
      }
    }
  }

  private record Release(Registration by, AtomicBoolean ended) {}

  private record Admitted(Registration by, Tenure tenure) {}

  /** The singletons that share a grant. Each has at most one retry. */
  private static final class Group {
    /** Keeps this group's entries in {@link #GROUPS}. */
    final List<Key> keys = new ArrayList<>(1);

    private @Nullable Map<Registration, Runnable> retries;
    private volatile @Nullable Admitted admitted;
    private volatile @Nullable Release lastRelease;
    private int releasing;
    private long releases;
    private int started;
    private boolean reported;

    /** Created on demand, because only duplicates need it. */
    Map<Registration, Runnable> retries() {
      if (retries == null) {
        retries = new LinkedHashMap<>();
      }
      return retries;
    }
  }

  /** Identifies a grant. The source is the state behind its handle, if that is known. */
  private record Key(Object source, String name, String owner) {

    Key(Object source, LeaseSettings settings) {
      this(source, settings.name(), settings.owner());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Identity is intended.
    public boolean equals(@Nullable Object other) {
      // By identity, because a proxy that forwards equals is not equal to itself.
      return other instanceof Key that
          && source == that.source
          && Objects.equals(name, that.name)
          && Objects.equals(owner, that.owner);
    }

    @Override
    public int hashCode() {
      return Objects.hash(System.identityHashCode(source), name, owner); // null in a mock
    }
  }
}
