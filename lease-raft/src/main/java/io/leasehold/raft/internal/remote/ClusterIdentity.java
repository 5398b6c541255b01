package io.leasehold.raft.internal.remote;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.Release;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client with the first cluster that it reaches. Another cluster of that name is accepted
 * only if it has taken the first one's place, which only a current name lookup can show: an IP
 * address may have been reused. Confined to the strand.
 *
 * <p>The client moves if the new cluster responds at the advertised addresses of a majority of the
 * old members. It also moves if the old cluster has been silent for 30 s, and the new one responds
 * at an address or seed that led to the old one. An IP address that a member reported, or that a
 * name had earlier, never counts.
 */
final class ClusterIdentity {

  private static final QueuedLogger LOG = QueuedLogger.of(ClusterIdentity.class);

  /**
   * How long the client's cluster must be unreachable before another cluster at one of its
   * addresses is accepted. Longer than a restart, during which a load balancer or a reused IP
   * address may lead to an unrelated cluster.
   */
  private static final Duration ABSENCE = Duration.ofSeconds(30);

  private final String client;
  private final MemberAddresses addresses;
  private final Ticker ticker;

  /** The seeds that have led to the cluster, each with the IP address that did so last. */
  private final Map<Address, Address> ownSeeds = new HashMap<>();

  /** By member id, the other cluster that has last responded at that member's address. */
  private final Map<String, Replacement> replacements = new HashMap<>();

  private final Set<String> reported = new HashSet<>();
  private String id = "";
  private boolean reachable;
  private long absentSinceNanos;

  private record Replacement(Address address, String cluster) {}

  ClusterIdentity(String client, MemberAddresses addresses, Ticker ticker) {
    this.ticker = ticker;
    this.client = client;
    this.addresses = addresses;
  }

  /** Notes whether a member of this client's cluster responds. */
  void setReachable(boolean now) {
    if (reachable && !now) {
      absentSinceNanos = ticker.nanos();
    }
    reachable = now;
  }

  /**
   * Returns why the candidate's member must not be used; empty if it may be.
   *
   * @param own the last stream to this client's cluster
   */
  Optional<String> objection(MemberStream candidate, @Nullable MemberStream own) {
    Topology topology = candidate.topology();
    if (!topology.hasClusterId()) {
      return Optional.of("its release is too old for this client; " + Release.COLD_UPGRADE);
    }
    String other = topology.getClusterId();
    if (own == null || id.isEmpty() || other.equals(id)) {
      return Optional.empty();
    }
    if (other.isEmpty()) {
      return Optional.of(
          "it has not joined this client's cluster: "
              + Quoted.line(candidate.topology().getNotReady()));
    }
    if (hasReplaced(candidate.address(), other, own)) {
      return Optional.empty();
    }
    String objection =
        "it belongs to another cluster with the same name (id %s instead of %s); correct the seeds, or restart this client to change clusters"
            .formatted(Quoted.line(other), Quoted.line(id));
    if (reported.size() < 16 && reported.add(other)) {
      LOG.warn("Client {} does not use {}: {}", client, candidate.address(), objection);
    }
    return Optional.of(objection);
  }

  private boolean hasReplaced(Address address, String other, MemberStream own) {
    Optional<String> member = addresses.memberResolvingTo(address);
    member.ifPresent(each -> replacements.put(each, new Replacement(address, other)));
    boolean atOwnAddress = member.isPresent();
    for (Address seed : addresses.bySeed().keySet()) {
      Address known = ownSeeds.get(seed);
      atOwnAddress |=
          known != null
              && addresses.isCurrent(seed, address)
              && (known.equals(address) || !addresses.isCurrent(seed, known));
    }
    long replaced =
        replacements.entrySet().stream()
            .filter(each -> each.getValue().cluster().equals(other))
            .filter(each ->
                addresses
                    .memberResolvingTo(each.getValue().address())
                    .equals(Optional.of(each.getKey())))
            .count();
    int members = Math.max(own.topology().getVoters(), own.topology().getMembersCount());
    return replaced > members / 2
        || (atOwnAddress && !reachable && ticker.nanos() - absentSinceNanos >= ABSENCE.toNanos());
  }

  /** Records the cluster of the selected stream, and returns whether it replaces another. */
  boolean selected(MemberStream stream) {
    String next = stream.topology().getClusterId();
    boolean recreated = !id.isEmpty() && !next.isEmpty() && !next.equals(id);
    if (recreated) {
      LOG.warn(
          "The cluster of client {} was recreated or restored (id {} instead of {}); its leases are lost, and fencing tokens may have restarted",
          client,
          Quoted.line(next),
          Quoted.line(id));
    }
    id = next.isEmpty() ? id : next;
    replacements.clear();
    addresses
        .bySeed()
        .forEach((seed, resolved) -> {
          if (resolved.contains(stream.address())) {
            ownSeeds.put(seed, stream.address());
          }
        });
    return recreated;
  }
}
