package io.leasehold.store.member.storage;

import static java.util.stream.Collectors.joining;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A Raft peer id: the member's name, {@code @} and a suffix unique to its data directory. A member
 * that loses its data forgets its votes and acknowledgements, so it must be added again as a new
 * peer (Ongaro's dissertation, section 3.8). The ids of node identity 1 have no suffix.
 *
 * @param name the member's name
 * @param cluster a hash of the cluster name; empty if unknown
 * @param beginning a hash of the initial members and backup
 * @param incarnation identifies the data directory
 */
public record PeerIdentity(String name, String cluster, String beginning, String incarnation) {

  private static final Pattern FORM =
      Pattern.compile(
          "(?<name>[^@]+)@(?<cluster>[0-9a-f]{4})(?<beginning>[0-9a-f]{4})(?<incarnation>[0-9a-f]{12})");

  /**
   * Creates the id for a new data directory.
   *
   * @param backup the backup's name; empty for a fresh cluster
   */
  public static PeerIdentity create(StoreConfig config, String backup, UUID random) {
    return new PeerIdentity(
        config.nodeId(),
        shortOf(config.cluster()),
        shortOf(
            config.members().stream().map(Member::id).sorted().collect(joining(","))
                + ":"
                + backup),
        String.format(Locale.ROOT, "%016x", random.getLeastSignificantBits()).substring(4));
  }

  public static PeerIdentity of(RaftPeerId peer) {
    return of(peer.toString());
  }

  public static PeerIdentity of(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? new PeerIdentity(
            matcher.group("name"),
            matcher.group("cluster"),
            matcher.group("beginning"),
            matcher.group("incarnation"))
        : new PeerIdentity(text, "", "", "");
  }

  public static String nameOf(RaftPeerId peer) {
    return of(peer).name();
  }

  public RaftPeerId peer() {
    return RaftPeerId.valueOf(
        incarnation.isEmpty() ? name : name + "@" + cluster + beginning + incarnation);
  }

  /**
   * Whether the two peers may belong to the same cluster: the cluster hashes are equal, or either
   * is unknown.
   */
  public boolean isNear(PeerIdentity other) {
    return cluster.isEmpty() || other.cluster.isEmpty() || cluster.equals(other.cluster);
  }

  /** Whether the id may be of a cluster with this name, as an id without a suffix always may. */
  boolean fitsCluster(String clusterName) {
    return cluster.isEmpty() || cluster.equals(shortOf(clusterName));
  }

  private static String shortOf(String text) {
    UUID hash = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    return hash.toString().substring(0, 4);
  }
}
