package io.leasehold.raft.simulation;

import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The grants of each lease according to the log, with their start and end in global time. */
final class GrantHistory {

  private final World world;
  private final Map<String, List<GrantPeriod>> byLease = new TreeMap<>();

  GrantHistory(World world) {
    this.world = world;
  }

  /** One grant, from its commit until the commit that ends it. */
  static final class GrantPeriod {
    final Holder holder;
    final long token;
    final long fromNanos;
    long toNanos = Long.MAX_VALUE;

    private GrantPeriod(Holder holder, long token, long fromNanos) {
      this.holder = holder;
      this.token = token;
      this.fromNanos = fromNanos;
    }

    boolean isCurrent() {
      return toNanos == Long.MAX_VALUE;
    }

    private boolean wasHeldSince(long nanos) {
      return toNanos >= nanos;
    }
  }

  void onEvent(Event event) {
    if (event instanceof Event.Granted granted) {
      byLease
          .computeIfAbsent(granted.name(), _ -> new ArrayList<>())
          .add(new GrantPeriod(granted.holder(), granted.token(), world.nanos()));
    } else if (event instanceof Event.Released released) {
      end(released.name(), released.token());
    } else if (event instanceof Event.Expired expired) {
      end(expired.name(), expired.token());
    } else if (event instanceof Event.TakenOver takenOver) {
      end(takenOver.name(), takenOver.token());
    } else if (event instanceof Event.Revoked revoked && revoked.freed()) {
      end(revoked.name(), revoked.token());
    }
  }

  private void end(String name, long token) {
    Optional<GrantPeriod> current = current(name);
    if (current.isEmpty() || current.get().token != token) {
      throw new Violation(
          Violation.Rule.EXCLUSION, "token %d of %s ended twice".formatted(token, name));
    }
    current.get().toNanos = world.nanos();
  }

  /** Returns the current grant of a lease. */
  Optional<GrantPeriod> current(String name) {
    List<GrantPeriod> periods = byLease.get(name);
    if (periods == null || !periods.getLast().isCurrent()) {
      return Optional.empty();
    }
    return Optional.of(periods.getLast());
  }

  /** Returns whether a matching grant was in force at any point since the given time. */
  boolean anySince(String name, long nanos, Predicate<GrantPeriod> kind) {
    List<GrantPeriod> periods = byLease.getOrDefault(name, List.of());
    for (int i = periods.size() - 1; i >= 0 && periods.get(i).wasHeldSince(nanos); i--) {
      if (kind.test(periods.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a lease was free at any point since the given time. */
  boolean freeSince(String name, long nanos) {
    List<GrantPeriod> periods = byLease.getOrDefault(name, List.of());
    long heldFrom = world.nanos();
    if (current(name).isEmpty()) {
      return true;
    }
    for (int i = periods.size() - 1; i >= 0; i--) {
      GrantPeriod period = periods.get(i);
      if (period.isCurrent() || period.toNanos >= heldFrom) {
        heldFrom = period.fromNanos;
      } else {
        break;
      }
      if (heldFrom < nanos) {
        return false;
      }
    }
    return true;
  }

  /** Returns the total number of grants. */
  long count() {
    return byLease.values().stream().mapToLong(List::size).sum();
  }

  /** Returns the names of the leases that are held now, in order. */
  List<String> held() {
    return byLease.keySet().stream().filter(name -> current(name).isPresent()).toList();
  }

  List<String> leases() {
    return List.copyOf(byLease.keySet());
  }
}
