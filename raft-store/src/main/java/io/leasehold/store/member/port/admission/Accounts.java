package io.leasehold.store.member.port.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.Resource;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.StoreState;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One member's usage by identity, and the decision whether an identity may add to it. All ports
 * share it. Thread-safe, without I/O or a clock.
 *
 * <p>Sessions and leases follow the log's events, so a renewal costs nothing here. Ports must not
 * ask before a renewal or a release.
 *
 * <p>Beyond a shared limit, a caller may use the reserves of its {@link Capacity}. An identity to
 * which client-prefixes permits no name gets neither reserve. The commands of an admin or a revoker
 * get both, even if their identity is the one that leaks, and only a quota of leases applies to
 * them. They are recognized by {@link Rights#TOOL_PREFIX}, which is not verified.
 *
 * <p>After a start or a snapshot installation, the member recounts its table in the background.
 * Until it has finished, the counts are too low, and only those commands get reserved sessions.
 */
public final class Accounts {

  /** The clients' share of the store. The rest holds the reserves and the members' own usage. */
  public static final int STORE_SESSIONS_MAX = Limits.DEFAULT.sessions() / 5 * 4;

  public static final int STORE_LEASES_MAX = Limits.DEFAULT.leases() / 5 * 4;

  public static final int STORE_CHECKPOINTS_MAX = Limits.DEFAULT.checkpoints() / 10 * 9;

  private final ClientPortConfig config;
  private final int clientsMax;
  private final Supplier<StoreState> store;
  private final Overload overload;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private Tally stored = new Tally();

  @GuardedBy("lock")
  private final Tally local = new Tally();

  @GuardedBy("lock")
  private final Tally pending = new Tally();

  /** The connections that count towards client-max-connections. */
  @GuardedBy("lock")
  private final Tally clients = new Tally();

  /** Until a recount ends, the identity that filled the store would qualify for the reserve. */
  @GuardedBy("lock")
  private int recounts;

  /** Creates empty accounts without a clock, so that no request is ever late. */
  public Accounts(ClientPortConfig config, Supplier<StoreState> store) {
    this(config, store, new Overload(() -> Duration.ZERO, () -> 0));
  }

  /**
   * Creates empty accounts.
   *
   * @param store returns the table's totals without blocking
   */
  public Accounts(ClientPortConfig config, Supplier<StoreState> store, Overload overload) {
    this.config = config;
    this.overload = overload;
    this.clientsMax = config.isOpen() ? config.maxConnections() : 0;
    this.store = store;
  }

  /** Returns the size of a port's {@link WorkBudget}. */
  public int workMax() {
    return config.workMax();
  }

  public Overload overload() {
    return overload;
  }

  public long leasesInStore() {
    return store.get().leases();
  }

  /**
   * Whether a caller may save a checkpoint under a new name. The rest of the store's limit is for
   * members and operators. Saves in flight can exceed the clients' share by the work budget.
   */
  public boolean mayAddCheckpoints(Rights caller) {
    return caller.reserve() == Rights.Reserve.TOOL
        || store.get().memory().checkpoints() < STORE_CHECKPOINTS_MAX;
  }

  /** Returns the rights of an identity, or of unauthenticated callers. */
  public Rights rights(Optional<String> identity) {
    return Rights.of(identity, "", config);
  }

  /** Returns the rejection if the caller may not add one more. Reserves nothing. */
  public Optional<String> check(Rights caller, Resource resource) {
    synchronized (lock) {
      return room(caller, resource) > 0
          ? Optional.empty()
          : Optional.of(rejection(caller, resource));
    }
  }

  /** Like {@link #check}, for a connection that also counts towards client-max-connections. */
  public Optional<String> checkClient(Rights caller) {
    Resource resource = Resource.CONNECTIONS;
    synchronized (lock) {
      int own = clients.get(caller.identity(), resource);
      return new Capacity(clientsMax, clients.total(resource)).room(caller, own) > 0
          ? check(caller, resource)
          : Optional.of(
              "the limit of %s clients (client-max-connections) is reached, and identity %s has %s"
                  .formatted(clientsMax, caller.identity(), own));
    }
  }

  /** Returns how much the caller may add; negative if its identity is over a limit. */
  public int room(Rights caller, Resource resource) {
    synchronized (lock) {
      return Math.min(roomInQuota(caller, resource), roomInStore(caller, resource));
    }
  }

  /** Describes the limit that determines {@link #room}. Reveals no other identity. */
  public String rejection(Rights caller, Resource resource) {
    String identity = caller.identity();
    synchronized (lock) {
      if (roomInQuota(caller, resource) <= roomInStore(caller, resource)) {
        return "identity %s has its quota of %s %s; use fewer, or raise %s.%s in the members' client-quotas"
            .formatted(
                identity,
                config.quotas().of(identity, resource).orElse(0),
                resource.label(),
                identity,
                resource.label());
      }
      return "the store is nearly full: clients may use %s %s, and identity %s has %s; find the largest user with leasehold clients, %s"
          .formatted(
              inStore(resource).orElseThrow().limit(),
              resource.label(),
              identity,
              own(identity, resource),
              resource.remedy());
    }
  }

  @GuardedBy("lock")
  private int roomInQuota(Rights caller, Resource resource) {
    OptionalInt quota = config.quotas().of(caller.identity(), resource);
    boolean exempt = caller.reserve() == Rights.Reserve.TOOL && resource != Resource.LEASES;
    return quota.isEmpty() || exempt
        ? Integer.MAX_VALUE
        : quota.getAsInt() - own(caller.identity(), resource);
  }

  @GuardedBy("lock")
  private int roomInStore(Rights caller, Resource resource) {
    Optional<Capacity> shared = inStore(resource);
    if (shared.isEmpty()) {
      return Integer.MAX_VALUE;
    }
    int limit = shared.get().limit();
    return new Capacity(limit, shared.get().used() + pending.total(resource))
        .room(caller, recounts > 0 ? limit : own(caller.identity(), resource));
  }

  private Optional<Capacity> inStore(Resource resource) {
    return switch (resource) {
      case SESSIONS -> Optional.of(new Capacity(STORE_SESSIONS_MAX, store.get().sessions()));
      case LEASES -> Optional.of(new Capacity(STORE_LEASES_MAX, store.get().leases()));
      case CONNECTIONS, WATCHES -> Optional.empty();
    };
  }

  @GuardedBy("lock")
  private int own(String identity, Resource resource) {
    return stored.get(identity, resource)
        + local.get(identity, resource)
        + clients.get(identity, resource)
        + pending.get(identity, resource);
  }

  /** Counts usage that the log does not attribute to the identity, up or down. */
  public void add(String identity, Resource resource, int change) {
    synchronized (lock) {
      local.add(identity, resource, change);
    }
  }

  /** Counts connections that {@link #checkClient} limits, up or down. */
  public void addClient(String identity, int change) {
    synchronized (lock) {
      clients.add(identity, Resource.CONNECTIONS, change);
    }
  }

  /** Counts proposals in flight, up or down, so that a burst cannot overrun the reserves. */
  public void addPending(String identity, Resource resource, int change) {
    if (change != 0) {
      synchronized (lock) {
        pending.add(identity, resource, change);
      }
    }
  }

  /** Counts the events of a log entry. */
  public void applied(List<Event> events) {
    if (!events.isEmpty()) {
      synchronized (lock) {
        for (Event event : events) {
          stored.apply(event);
        }
      }
    }
  }

  /**
   * Discards the counts from the log. Call it between two entries.
   *
   * @return must be called once, on any thread, with the table's counts as of this call; they are
   *     ignored if a newer recount has started
   */
  public Consumer<Tally> recount() {
    Tally fresh = new Tally();
    synchronized (lock) {
      stored = fresh;
      recounts++;
    }
    return counted -> {
      synchronized (lock) {
        fresh.addAll(counted);
        recounts--;
      }
    };
  }

  /** Returns the current usage, in time proportional to the number of identities. */
  public UsageReport report() {
    Tally all = new Tally();
    Tally here = new Tally();
    Map<Resource, Capacity> shared = new EnumMap<>(Resource.class);
    synchronized (lock) {
      all.addAll(stored);
      here.addAll(local);
      here.addAll(clients);
      if (clientsMax > 0) {
        shared.put(
            Resource.CONNECTIONS, new Capacity(clientsMax, clients.total(Resource.CONNECTIONS)));
      }
    }
    all.addAll(here);
    for (Resource resource : Resource.values()) {
      inStore(resource).ifPresent(capacity -> shared.put(resource, capacity));
    }
    int checkpoints = store.get().memory().checkpoints();
    return new UsageReport(all, here, shared, checkpoints, config.quotas(), overload.isActive());
  }
}
