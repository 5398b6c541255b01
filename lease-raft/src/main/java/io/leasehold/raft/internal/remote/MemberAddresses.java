package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.proto.ClientProtos.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The seeds, the advertised addresses and their last known IP addresses. Confined to the strand.
 *
 * <p>After a member has restarted at a new IP address, DNS and the JVM's cache keep the old one for
 * tens of seconds. Members report the new one sooner. Their reports are used once one of them has
 * matched a lookup, which shows that this client reaches the members at the same IP addresses. A
 * report only says where to look for the client's own cluster. It never {@linkplain #isCurrent
 * proves} whose address it is.
 */
final class MemberAddresses {

  private static final QueuedLogger LOG = QueuedLogger.of(MemberAddresses.class);

  /** How long the reports outlast the last message of a stream that has failed. */
  private static final long REPORT_NANOS = 30_000_000_000L;

  /** How long a lookup counts as current. Each round of a search repeats the lookups. */
  private static final long LOOKUP_NANOS = 10_000_000_000L;

  private final Network network;
  private final ClientRuntime runtime;
  private final RemoteSettings settings;
  private final Random random;
  private final Map<String, Address> advertised = new TreeMap<>();
  private final Map<Address, List<Address>> resolved = new HashMap<>();
  private final Map<Address, Long> resolvedNanos = new HashMap<>();
  private final Set<Address> resolving = new HashSet<>();
  private final Map<String, Address> reported = new TreeMap<>();

  /** The members whose reported address has once been the result of a lookup. */
  private final Set<String> matched = new HashSet<>();

  private @Nullable MemberStream reporter;
  private Runnable onResolved = () -> {};

  MemberAddresses(
      Network network, ClientRuntime runtime, RemoteSettings settings, RandomGenerator random) {
    this.network = network;
    this.runtime = runtime;
    this.settings = settings;
    this.random = new Random(random.nextLong());
  }

  /** Records the addresses that a stream's member advertises. */
  void update(MemberStream source) {
    if (source.isReady()) {
      // Only a ready member's list replaces the known addresses. A member that is not ready may
      // know only part of the cluster.
      advertised.clear();
    }
    reporter = source;
    reported.keySet().retainAll(Set.of(source.member())); // No member reports its own address.
    for (Endpoint endpoint : source.topology().getMembersList()) {
      try {
        Address name = Address.parse(endpoint.getAddress());
        advertised.put(endpoint.getMember(), name);
        if (settings.discovery() && !endpoint.getIp().isEmpty()) {
          reported.put(endpoint.getMember(), name.at(endpoint.getIp().toByteArray()));
        }
      } catch (IllegalArgumentException e) {
        LOG.debug("Ignoring an advertised address", e);
      }
    }
    resolved.keySet().retainAll(names());
    resolvedNanos.keySet().retainAll(resolved.keySet());
    matched.retainAll(advertised.keySet());
    compareReports();
  }

  private void compareReports() {
    reported.forEach((member, address) -> {
      if (lookedUp(member).contains(address)) {
        matched.add(member);
      }
    });
  }

  private List<Address> lookedUp(String member) {
    Address name = advertised.get(member);
    return name == null ? List.of() : resolved.getOrDefault(name, List.of(name));
  }

  private Map<String, Address> usableReports() {
    boolean expired =
        reporter == null || (!reporter.isResponsive() && reporter.quietNanos() > REPORT_NANOS);
    return expired || matched.isEmpty() ? Map.of() : reported;
  }

  /** Whether a seed or advertised name leads to this address, as far as this client knows. */
  boolean isResolved(Address address) {
    return resolved.values().stream().anyMatch(found -> found.contains(address));
  }

  /** Whether the latest lookup of a name is recent, was successful and had this result. */
  boolean isCurrent(Address name, Address address) {
    Long nanos = resolvedNanos.get(name);
    return nanos != null
        && runtime.nowNanos() - nanos < LOOKUP_NANOS
        && resolved.getOrDefault(name, List.of()).contains(address);
  }

  /**
   * Returns the only member whose advertised name {@linkplain #isCurrent now} leads to an address.
   */
  Optional<String> memberResolvingTo(Address address) {
    List<String> members =
        advertised.entrySet().stream()
            .filter(each -> each.getValue().equals(address) || isCurrent(each.getValue(), address))
            .map(Map.Entry::getKey)
            .toList();
    return members.size() == 1 ? Optional.of(members.getFirst()) : Optional.empty();
  }

  /** Whether only a lookup leads to this address, and its member is reported to be elsewhere. */
  boolean isOutdated(Address address) {
    return !usableReports().containsValue(address)
        && usableReports().entrySet().stream()
            .anyMatch(each -> {
              List<Address> lookedUp = lookedUp(each.getKey());
              return matched.contains(each.getKey())
                  && lookedUp.contains(address)
                  && !lookedUp.contains(each.getValue());
            });
  }

  private Collection<Address> discovered() {
    return settings.discovery() ? advertised.values() : List.of();
  }

  private Set<Address> names() {
    Set<Address> names = new LinkedHashSet<>(settings.seeds());
    names.addAll(discovered());
    return names;
  }

  /**
   * Resolves all names again. A name keeps its previous addresses if the lookup fails.
   *
   * @param done runs when all lookups have ended, unless a later call replaces it
   */
  void refresh(Runnable done, BiConsumer<Address, String> onFailure) {
    onResolved = done;
    for (Address name : names()) {
      if (resolving.add(name)) {
        var _ =
            network
                .resolve(name)
                .whenComplete((found, _) -> runtime.run(() -> lookupEnded(name, found, onFailure)));
      }
    }
  }

  private void lookupEnded(
      Address name, @Nullable List<Address> found, BiConsumer<Address, String> onFailure) {
    if (found == null) {
      resolvedNanos.remove(name);
      onFailure.accept(name, Network.UNKNOWN_HOST);
    } else {
      resolved.put(name, found);
      resolvedNanos.put(name, runtime.nowNanos());
      compareReports();
    }
    resolving.remove(name);
    if (resolving.isEmpty()) {
      onResolved.run();
    }
  }

  boolean knowsMembers() {
    return !advertised.isEmpty();
  }

  int memberCount() {
    return advertised.size();
  }

  boolean isAdvertised(String member) {
    return advertised.containsKey(member);
  }

  /**
   * Returns the only member that advertises an IP address. Empty for any other address, which may
   * be a load balancer and lead to a different member each time.
   */
  String memberAt(Address address) {
    List<String> members =
        advertised.keySet().stream().filter(member -> lookedUp(member).contains(address)).toList();
    for (Map.Entry<String, Address> report : usableReports().entrySet()) {
      if (members.size() <= 1 && report.getValue().equals(address)) {
        return report.getKey();
      }
    }
    return members.size() == 1 ? members.getFirst() : "";
  }

  /** Filters addresses by their {@link #memberAt}. */
  Stream<Address> select(List<Address> all, Predicate<String> member) {
    return all.stream().filter(address -> member.test(memberAt(address)));
  }

  /** Returns the IP addresses of each seed. */
  Map<Address, List<Address>> bySeed() {
    Map<Address, List<Address>> seeds = new HashMap<>(resolved);
    seeds.keySet().retainAll(settings.seeds());
    return seeds;
  }

  /**
   * Returns all IP addresses in the order to try. Seeds come first, because advertised addresses
   * may be unreachable from here. Outdated addresses come last.
   *
   * @param failed the stream to replace. Its address comes last, or last among the seeds if it may
   *     be a load balancer
   */
  List<Address> inOrder(@Nullable MemberStream failed) {
    Set<Address> order = new LinkedHashSet<>(shuffled(settings.seeds(), List.of()));
    if (failed != null && order.remove(failed.address())) {
      order.add(failed.address());
    }
    order.addAll(shuffled(discovered(), usableReports().values()));
    List<Address> list = new ArrayList<>(order);
    if (failed != null) {
      list.sort(Comparator.comparing(address -> memberAt(address).equals(failed.member())));
    }
    list.sort(Comparator.comparing(this::isOutdated));
    return list;
  }

  private List<Address> shuffled(Collection<Address> names, Collection<Address> ips) {
    List<Address> all = new ArrayList<>(ips);
    names.forEach(name -> all.addAll(resolved.getOrDefault(name, List.of())));
    Collections.shuffle(all, random);
    return all;
  }
}
