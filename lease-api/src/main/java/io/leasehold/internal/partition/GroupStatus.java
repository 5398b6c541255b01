package io.leasehold.internal.partition;

import io.leasehold.LeaseLimits;
import io.leasehold.LeaseStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A group as its leases show it to an outside observer. The components' names are the JSON fields
 * of {@code leasehold partitions}.
 *
 * @param count the oldest worker's partition count, which applies to the group; null if another
 *     version wrote it
 * @param workers the registered workers, oldest first, and then the other holders of partitions
 * @param partitions the held partitions in ascending order, including those beyond the count
 * @param unowned the free partitions in ascending order; empty if the count is unknown
 */
public record GroupStatus(
    String group,
    @Nullable Integer count,
    List<Participant> workers,
    List<Held> partitions,
    List<Integer> unowned) {

  /** A participant's relation to the group. */
  public enum State {
    REGISTERED,
    /** Reports that all its tasks fail. */
    FAILING,
    /** Has no valid registration, but still holds a lease. */
    LEAVING,
    /** Gets no partitions, because its count or version is not the oldest worker's. */
    MISMATCHED,
    /** Holds a partition's lease without being a worker of this version. */
    FOREIGN
  }

  /**
   * A worker, or another holder of partitions. Its settings are null without a readable
   * registration.
   */
  public record Participant(
      String id,
      String node,
      State state,
      @Nullable Integer count,
      @Nullable Integer cap,
      @Nullable Integer priority,
      @Nullable String value,
      List<Integer> partitions) {}

  /** A partition's grant. A waiter is usually the worker that the partition is moving to. */
  public record Held(
      int partition,
      String worker,
      long fencingToken,
      long remainingMillis,
      int waiters,
      boolean revoked) {}

  /**
   * Reads a group. Returns empty if no worker is registered or holds a partition.
   *
   * @param list returns all leases with a prefix
   */
  public static Optional<GroupStatus> read(String group, Function<String, List<LeaseStatus>> list) {
    LeaseNames names = new LeaseNames(group);
    if (LeaseLimits.faultInName(names.partition(0)).isPresent()) {
      return Optional.empty();
    }
    // Read the partitions first, so that a worker that joins meanwhile is not shown as leaving.
    Map<Integer, LeaseStatus> held = new TreeMap<>();
    for (LeaseStatus lease : list.apply(names.partitionPrefix())) {
      names.partitionIn(lease.name()).ifPresent(number -> held.put(number, lease));
    }
    List<LeaseStatus> registered =
        list.apply(names.worker("")).stream()
            .filter(it -> names.workerIn(it.name()).equals(it.owner()) && !it.value().isEmpty())
            .sorted(Comparator.comparingLong(LeaseStatus::fencingToken))
            .toList();
    Optional<Integer> count =
        registered.isEmpty()
            ? held.values().stream().flatMap(it -> countOfHolder(it).stream()).findFirst()
            : Registration.parse(registered.getFirst().value()).map(Registration::count);
    if (registered.isEmpty() && count.isEmpty()) {
      return Optional.empty();
    }
    Set<String> failing =
        list.apply(names.failing("")).stream()
            .filter(it -> names.failingIn(it.name()).equals(it.owner()))
            .map(LeaseStatus::owner)
            .collect(Collectors.toSet());
    return Optional.of(
        new GroupStatus(
            group,
            count.orElse(null),
            participants(registered, failing, held, count),
            held.entrySet().stream().map(it -> grant(it.getKey(), it.getValue())).toList(),
            IntStream.range(0, count.orElse(0))
                .filter(it -> !held.containsKey(it))
                .boxed()
                .toList()));
  }

  private static List<Participant> participants(
      List<LeaseStatus> registered,
      Set<String> failing,
      Map<Integer, LeaseStatus> held,
      Optional<Integer> count) {
    Map<String, List<Integer>> shares = new HashMap<>();
    held.forEach((number, lease) ->
        shares.computeIfAbsent(lease.owner(), _ -> new ArrayList<>()).add(number));
    Map<String, Participant> byId = new LinkedHashMap<>();
    for (LeaseStatus lease : registered) {
      Optional<Registration> settings = Registration.parse(lease.value());
      State state;
      if (lease.revoked()) {
        state = State.LEAVING;
      } else if (!settings.map(Registration::count).equals(count)) {
        state = State.MISMATCHED;
      } else {
        state = failing.contains(lease.owner()) ? State.FAILING : State.REGISTERED;
      }
      byId.put(lease.owner(), participant(lease, state, settings, shares));
    }
    for (LeaseStatus lease : held.values()) {
      if (!byId.containsKey(lease.owner())) {
        State state = countOfHolder(lease).isPresent() ? State.LEAVING : State.FOREIGN;
        byId.put(lease.owner(), participant(lease, state, Optional.empty(), shares));
      }
    }
    return List.copyOf(byId.values());
  }

  private static Participant participant(
      LeaseStatus lease,
      State state,
      Optional<Registration> settings,
      Map<String, List<Integer>> shares) {
    return new Participant(
        lease.owner(),
        lease.node(),
        state,
        settings.map(Registration::count).orElse(null),
        settings.map(Registration::cap).orElse(null),
        settings.map(Registration::priority).orElse(null),
        settings.map(Registration::value).orElse(null),
        List.copyOf(shares.getOrDefault(lease.owner(), List.of())));
  }

  private static Optional<Integer> countOfHolder(LeaseStatus partition) {
    return Registration.countInScheme(partition.value());
  }

  private static Held grant(int number, LeaseStatus lease) {
    return new Held(
        number,
        lease.owner(),
        lease.fencingToken(),
        lease.remaining().toMillis(),
        lease.waiters(),
        lease.revoked());
  }
}
