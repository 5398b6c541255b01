package io.leasehold.store;

import io.leasehold.platform.PlatformFiles;
import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one replica. Immutable and validated on construction. Prefer {@code
 * MemberConfig} in {@code lease-raft}, which also has the settings that were added after this
 * record was released.
 *
 * @param cluster the permanent cluster name, the same on all members: 1 to 128 letters, digits,
 *     dots, underscores or hyphens. Members of different clusters reject each other
 * @param nodeId this node's member id
 * @param members all known members, including this node. A new cluster bootstraps once all of them
 *     are running with this list. Afterwards the list is only used for discovery, and Raft manages
 *     the membership
 * @param folder the data directory for the Raft log and the table. It is permanently bound to this
 *     node and cluster; a node that loses it must be added again. {@code DIR} and {@code DIR/store}
 *     lead to the same data: the node uses whichever exists
 * @param bindHost the listen address; defaults to this member's host. A wildcard address opens the
 *     port on all interfaces
 * @param electionTimeoutMin the minimum time without contact from the leader before a follower
 *     starts an election; the heartbeat interval is half of it
 * @param electionTimeoutMax the maximum of that time
 * @param readTimeout how long a read waits for this replica to catch up
 * @param snapshotLogBytes the log growth that triggers a snapshot. So does one entry per KiB of
 *     this size, but no fewer than 16,384 entries. The log is compacted up to the previous
 *     snapshot, so it occupies up to three times this size
 * @param closeTimeout how long closing waits for a leadership transfer
 * @param listener whether this node is a non-voting member. It serves requests like any other. The
 *     role is fixed for the life of the data directory
 * @param tls the TLS files; empty for plaintext, which by default is allowed only on loopback
 *     addresses
 * @param insecureNetwork whether plaintext is allowed on any address
 * @param bindPort the listen port, 1 to 65535; defaults to this member's port
 * @param allowUnsupportedRatis whether the node starts with an unsupported version of Apache Ratis
 * @param clientPort the port for remote clients; empty by default
 */
public record StoreConfig(
    String cluster,
    String nodeId,
    List<Member> members,
    Path folder,
    String bindHost,
    Duration electionTimeoutMin,
    Duration electionTimeoutMax,
    Duration readTimeout,
    long snapshotLogBytes,
    Duration closeTimeout,
    boolean listener,
    Optional<TlsFiles> tls,
    boolean insecureNetwork,
    int bindPort,
    boolean allowUnsupportedRatis,
    Optional<ClientPortConfig> clientPort) {

  private static final Duration ELECTION_TIMEOUT_LEAST = Duration.ofMillis(50);
  private static final Duration ELECTION_TIMEOUT_MOST = Duration.ofMinutes(1);
  private static final long SNAPSHOT_LOG_BYTES_LEAST = 4_096;

  /**
   * @throws IllegalArgumentException if a value is outside its limits
   */
  public StoreConfig {
    members = List.copyOf(requireMembers(members));
    require("folder", folder);
    PlatformFiles.CURRENT.requireSeparatorAfterDrive(folder.toString());
    require("bindHost", bindHost);
    require("tls", tls);
    require("clientPort", clientPort);
    if (cluster == null || !cluster.matches("[A-Za-z0-9._-]{1,128}")) {
      throw new IllegalArgumentException(
          "cluster must be 1 to 128 letters, digits, dots, underscores or hyphens: "
              + Quoted.line(String.valueOf(cluster)));
    }
    requireUnique(members);
    if (members.stream().noneMatch(member -> member.id().equals(nodeId))) {
      throw new IllegalArgumentException(
          "nodeId must be one of the members %s: %s"
              .formatted(
                  members.stream().map(Member::id).toList(), Quoted.line(String.valueOf(nodeId))));
    }
    if (bindHost.isBlank()) {
      throw new IllegalArgumentException("bindHost must not be blank");
    }
    if (bindPort < 1 || bindPort > 65_535) {
      throw new IllegalArgumentException("bindPort must be 1 to 65535: " + bindPort);
    }
    requireWithin(
        "electionTimeoutMin", electionTimeoutMin, ELECTION_TIMEOUT_LEAST, ELECTION_TIMEOUT_MOST);
    requireWithin(
        "electionTimeoutMax", electionTimeoutMax, electionTimeoutMin, ELECTION_TIMEOUT_MOST);
    requireWithin("readTimeout", readTimeout, Duration.ofMillis(1), Duration.ofMinutes(10));
    requireWithin("closeTimeout", closeTimeout, Duration.ZERO, Duration.ofMinutes(1));
    if (snapshotLogBytes < SNAPSHOT_LOG_BYTES_LEAST) {
      throw new IllegalArgumentException(
          "snapshotLogBytes must be at least %s: %s"
              .formatted(SNAPSHOT_LOG_BYTES_LEAST, snapshotLogBytes));
    }
  }

  /** A configuration that listens on its own member's port and requires a supported Ratis. */
  public StoreConfig(
      String cluster,
      String nodeId,
      List<Member> members,
      Path folder,
      String bindHost,
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      Duration readTimeout,
      long snapshotLogBytes,
      Duration closeTimeout,
      boolean listener,
      Optional<TlsFiles> tls,
      boolean insecureNetwork) {
    this(
        cluster,
        nodeId,
        members,
        folder,
        bindHost,
        electionTimeoutMin,
        electionTimeoutMax,
        readTimeout,
        snapshotLogBytes,
        closeTimeout,
        listener,
        tls,
        insecureNetwork,
        find(members, nodeId).map(Member::port).orElse(0),
        false,
        Optional.empty());
  }

  /** Returns a configuration with default settings. */
  public static StoreConfig of(String cluster, String nodeId, List<Member> members, Path folder) {
    return new StoreConfig(
        cluster,
        nodeId,
        members,
        folder,
        find(members, nodeId).map(Member::host).orElse("127.0.0.1"),
        Duration.ofMillis(500),
        Duration.ofMillis(1_000),
        Duration.ofSeconds(5),
        16L << 20,
        Duration.ofSeconds(1),
        false,
        Optional.empty(),
        false);
  }

  /** Returns a copy with the given listen address. */
  public StoreConfig withBindHost(String newBindHost) {
    return with(builder -> builder.bindHost = newBindHost);
  }

  /**
   * Returns a copy that listens on a port other than the advertised one, for example behind a
   * container's port mapping. Peers still connect to the address in the member list.
   */
  public StoreConfig withBindPort(int newBindPort) {
    return with(builder -> builder.bindPort = newBindPort);
  }

  /** Returns a copy whose election timeouts are chosen at random from the given range. */
  public StoreConfig withElectionTimeout(Duration min, Duration max) {
    return with(
        builder -> {
          builder.electionTimeoutMin = min;
          builder.electionTimeoutMax = max;
        });
  }

  /** Returns a copy with the given read timeout. */
  public StoreConfig withReadTimeout(Duration newReadTimeout) {
    return with(builder -> builder.readTimeout = newReadTimeout);
  }

  /** Returns a copy with the given snapshot threshold. */
  public StoreConfig withSnapshotLogBytes(long newSnapshotLogBytes) {
    return with(builder -> builder.snapshotLogBytes = newSnapshotLogBytes);
  }

  /** Returns a copy with the given close timeout. */
  public StoreConfig withCloseTimeout(Duration newCloseTimeout) {
    return with(builder -> builder.closeTimeout = newCloseTimeout);
  }

  /** Returns a copy for a non-voting member. */
  public StoreConfig asListener() {
    return with(builder -> builder.listener = true);
  }

  /**
   * Returns a copy with mutual TLS, which all members must enable. Peers without a member's
   * certificate are rejected.
   */
  public StoreConfig withTls(TlsFiles files) {
    require("tls", files);
    return with(builder -> builder.tls = Optional.of(files));
  }

  /**
   * Returns a copy that allows unauthenticated plaintext on any address. Use it only on an isolated
   * network: any process that reaches a member's port can revoke leases and break up the cluster.
   */
  public StoreConfig withInsecureNetwork() {
    return with(builder -> builder.insecureNetwork = true);
  }

  /**
   * Returns a copy that may start with an unsupported version of Apache Ratis. Mutual exclusion
   * relies on Ratis internals and has not been verified with such a version.
   */
  public StoreConfig withAllowUnsupportedRatis(boolean allow) {
    return with(builder -> builder.allowUnsupportedRatis = allow);
  }

  /** Returns a copy that serves remote clients, with this node's TLS or plaintext setting. */
  public StoreConfig withClientPort(ClientPortConfig port) {
    require("clientPort", port);
    return with(builder -> builder.clientPort = Optional.of(port));
  }

  StoreConfig withFolder(Path located) {
    return with(builder -> builder.folder = located);
  }

  private StoreConfig with(Consumer<Builder> change) {
    Builder builder = new Builder(this);
    change.accept(builder);
    return builder.config();
  }

  /** A mutable copy for the {@code with} methods. */
  private static final class Builder {

    private final StoreConfig from;
    private Path folder;
    private String bindHost;
    private Duration electionTimeoutMin;
    private Duration electionTimeoutMax;
    private Duration readTimeout;
    private long snapshotLogBytes;
    private Duration closeTimeout;
    private boolean listener;
    private Optional<TlsFiles> tls;
    private boolean insecureNetwork;
    private int bindPort;
    private boolean allowUnsupportedRatis;
    private Optional<ClientPortConfig> clientPort;

    Builder(StoreConfig from) {
      this.from = from;
      this.folder = from.folder;
      this.bindHost = from.bindHost;
      this.electionTimeoutMin = from.electionTimeoutMin;
      this.electionTimeoutMax = from.electionTimeoutMax;
      this.readTimeout = from.readTimeout;
      this.snapshotLogBytes = from.snapshotLogBytes;
      this.closeTimeout = from.closeTimeout;
      this.listener = from.listener;
      this.tls = from.tls;
      this.insecureNetwork = from.insecureNetwork;
      this.bindPort = from.bindPort;
      this.allowUnsupportedRatis = from.allowUnsupportedRatis;
      this.clientPort = from.clientPort;
    }

    StoreConfig config() {
      return new StoreConfig(
          from.cluster,
          from.nodeId,
          from.members,
          folder,
          bindHost,
          electionTimeoutMin,
          electionTimeoutMax,
          readTimeout,
          snapshotLogBytes,
          closeTimeout,
          listener,
          tls,
          insecureNetwork,
          bindPort,
          allowUnsupportedRatis,
          clientPort);
    }
  }

  /** Returns this node's own entry among the members. */
  public Member self() {
    return find(members, nodeId)
        .orElseThrow(() -> new IllegalStateException("checked at construction"));
  }

  private static Optional<Member> find(List<Member> members, String id) {
    return requireMembers(members).stream().filter(member -> member.id().equals(id)).findFirst();
  }

  private static void require(String name, @Nullable Object value) {
    if (value == null) {
      throw new IllegalArgumentException(name + " must not be null");
    }
  }

  private static List<Member> requireMembers(@Nullable List<Member> members) {
    if (members == null || members.stream().anyMatch(Objects::isNull)) {
      throw new IllegalArgumentException("members must not be null or contain null: " + members);
    }
    return members;
  }

  private static void requireUnique(List<Member> members) {
    Set<String> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    for (Member member : members) {
      if (!ids.add(member.id())) {
        throw new IllegalArgumentException("member id given twice: " + member.id());
      }
      if (!addresses.add(member.address())) {
        throw new IllegalArgumentException("member address given twice: " + member.address());
      }
    }
  }

  private static void requireWithin(String name, Duration value, Duration least, Duration most) {
    require(name, value);
    if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "%s must be from %s to %s: %s"
              .formatted(
                  name, DurationText.of(least), DurationText.of(most), DurationText.of(value)));
    }
  }
}
