package io.leasehold.singleton;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Detects started singletons of one provider, name and owner, which share a grant. Thread-safe. */
final class StartedSingletons {

  /**
   * Has at most one entry per started singleton. Weak, so that a provider that is never closed can
   * be collected.
   */
  private static final Map<Group, WeakReference<Group>> GROUPS = new WeakHashMap<>();

  private StartedSingletons() {}

  /** Counts a singleton until the result is closed or unreachable. */
  static Registration register(LeaseProvider provider, LeaseSettings settings) {
    Group created = new Group(provider, settings);
    synchronized (GROUPS) {
      WeakReference<Group> known = GROUPS.get(created);
      Group group = known == null ? null : known.get();
      if (group == null) {
        group = created;
        GROUPS.put(group, new WeakReference<>(group));
      }
      Registration registration = new Registration(group, group.started > 0 && !group.reported);
      group.reported |= registration.isFirstDuplicate;
      group.started++;
      return registration;
    }
  }

  static final class Registration {
    final boolean isFirstDuplicate;
    private @Nullable Group group;

    private Registration(Group group, boolean isFirstDuplicate) {
      this.group = group;
      this.isFirstDuplicate = isFirstDuplicate;
    }

    /** Idempotent. */
    void close() {
      synchronized (GROUPS) {
        if (group != null && --group.started == 0) {
          GROUPS.remove(group);
        }
        group = null;
      }
    }
  }

  /** The singletons that share a grant. */
  private static final class Group {
    private final LeaseProvider provider;
    private final String name;
    private final String owner;
    private int started;
    private boolean reported;

    Group(LeaseProvider provider, LeaseSettings settings) {
      this.provider = provider;
      this.name = settings.name();
      this.owner = settings.owner();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      // By identity, because a proxy that forwards equals is not equal to itself.
      return other instanceof Group that
          && provider == that.provider
          && name.equals(that.name)
          && owner.equals(that.owner);
    }

    @Override
    public int hashCode() {
      return 31 * (31 * System.identityHashCode(provider) + name.hashCode()) + owner.hashCode();
    }
  }
}
