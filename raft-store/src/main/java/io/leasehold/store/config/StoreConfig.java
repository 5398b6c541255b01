package io.leasehold.store.config;

import static io.leasehold.store.config.SettingChecks.require;
import static io.leasehold.store.config.SettingChecks.requireWithin;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one replica. Immutable and validated on construction; {@code MemberConfig}
 * documents the settings.
 *
 * @param folder the data directory. {@code DIR} and {@code DIR/store} lead to the same data: the
 *     node uses whichever exists
 * @param electionTimeoutMin twice the heartbeat interval
 * @param snapshotLogBytes the log growth that triggers a snapshot. So does one entry per KiB of
 *     this size, but no fewer than 16,384 entries. The log is compacted up to the previous
 *     snapshot, so it occupies up to three times this size
 * @param closeTimeout how long closing waits for a leadership transfer
 * @param ephemeralPort whether the port was chosen at random, so that no existing cluster can call
 *     this node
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
    ClientPortConfig clients,
    Optional<Duration> autoReplaceAfter,
    BootstrapSetting bootstrap,
    long fencingTokenFloor,
    boolean ephemeralPort) {

  private static final Duration ELECTION_TIMEOUT_LEAST = Duration.ofMillis(50);
  private static final Duration ELECTION_TIMEOUT_MOST = Duration.ofMinutes(1);
  private static final long SNAPSHOT_LOG_BYTES_LEAST = 4_096;

  /** Half the range of tokens, which leaves room for grants and restores. */
  private static final long FENCING_TOKEN_FLOOR_MAX = 1L << 52;

  public StoreConfig {
    members = List.copyOf(requireMembers(members));
    require("folder", folder);
    PlatformFiles.CURRENT.requireSeparatorAfterDrive(folder.toString());
    require("bindHost", bindHost);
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
    if (fencingTokenFloor < 0 || fencingTokenFloor > FENCING_TOKEN_FLOOR_MAX) {
      throw new IllegalArgumentException(
          "fencingTokenFloor must be from 0 to %s: %s"
              .formatted(FENCING_TOKEN_FLOOR_MAX, fencingTokenFloor));
    }
    Duration delay = autoReplaceAfter.orElse(Duration.ofSeconds(1));
    if (delay.compareTo(Duration.ofSeconds(1)) < 0 || delay.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "autoReplaceAfter must be from 1 s to 24 h: " + DurationText.of(delay));
    }
  }

  /** Returns a configuration with default settings. */
  public static StoreConfig of(String cluster, String nodeId, List<Member> members, Path folder) {
    Optional<Member> self = find(members, nodeId);
    return new StoreConfig(
        cluster,
        nodeId,
        members,
        folder,
        self.map(Member::host).orElse(""),
        Duration.ofMillis(500),
        Duration.ofMillis(1_000),
        Duration.ofSeconds(5),
        16L << 20,
        Duration.ofSeconds(1),
        false,
        Optional.empty(),
        false,
        self.map(Member::port).orElse(0),
        false,
        ClientPortConfig.CLOSED,
        Optional.empty(),
        new BootstrapSetting.Flag(true),
        0,
        false);
  }

  /** Returns the client port's settings; empty if it is closed. */
  public Optional<ClientPortConfig> clientPort() {
    return Optional.of(clients).filter(ClientPortConfig::isOpen);
  }

  /** Returns why a node with an empty data directory may not form a cluster; empty if it may. */
  public Optional<String> bootstrapRefusal(Instant now) {
    return bootstrap.refusal(isOnLoopback(), now);
  }

  /** Whether every member's host is written as a loopback host. */
  public boolean isOnLoopback() {
    return LoopbackHosts.includeAll(members);
  }

  public StoreConfig withElectionTimeout(Duration min, Duration max) {
    return with(copy -> {
      copy.electionTimeoutMin = min;
      copy.electionTimeoutMax = max;
    });
  }

  public StoreConfig withTls(TlsFiles files) {
    require("tls", files);
    return with(copy -> copy.tls = Optional.of(files));
  }

  public StoreConfig withBindHost(String host) {
    return with(copy -> copy.bindHost = host);
  }

  public StoreConfig withBindPort(int port) {
    return with(copy -> copy.bindPort = port);
  }

  public StoreConfig withReadTimeout(Duration timeout) {
    return with(copy -> copy.readTimeout = timeout);
  }

  public StoreConfig withSnapshotLogBytes(long bytes) {
    return with(copy -> copy.snapshotLogBytes = bytes);
  }

  public StoreConfig withCloseTimeout(Duration timeout) {
    return with(copy -> copy.closeTimeout = timeout);
  }

  public StoreConfig asListener() {
    return with(copy -> copy.listener = true);
  }

  public StoreConfig withInsecureNetwork() {
    return with(copy -> copy.insecureNetwork = true);
  }

  public StoreConfig withAllowUnsupportedRatis(boolean allow) {
    return with(copy -> copy.allowUnsupportedRatis = allow);
  }

  public StoreConfig withClientPort(ClientPortConfig settings) {
    return with(copy -> copy.clients = settings);
  }

  public StoreConfig withAutoReplaceAfter(Duration delay) {
    return with(copy -> copy.autoReplaceAfter = Optional.of(delay));
  }

  public StoreConfig withBootstrap(boolean allow) {
    return with(copy -> copy.bootstrap = new BootstrapSetting.Flag(allow));
  }

  public StoreConfig withBootstrap(LocalDate lastDay) {
    require("bootstrap", lastDay);
    return with(copy -> copy.bootstrap = new BootstrapSetting.Until(lastDay));
  }

  public StoreConfig withFencingTokenFloor(long floor) {
    return with(copy -> copy.fencingTokenFloor = floor);
  }

  public StoreConfig withEphemeralPort() {
    return with(copy -> copy.ephemeralPort = true);
  }

  public StoreConfig withFolder(Path located) {
    return with(copy -> copy.folder = located);
  }

  private StoreConfig with(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new StoreConfig(
        cluster,
        nodeId,
        members,
        copy.folder,
        copy.bindHost,
        copy.electionTimeoutMin,
        copy.electionTimeoutMax,
        copy.readTimeout,
        copy.snapshotLogBytes,
        copy.closeTimeout,
        copy.listener,
        copy.tls,
        copy.insecureNetwork,
        copy.bindPort,
        copy.allowUnsupportedRatis,
        copy.clients,
        copy.autoReplaceAfter,
        copy.bootstrap,
        copy.fencingTokenFloor,
        copy.ephemeralPort);
  }

  private final class Copy {
    Path folder = folder();
    String bindHost = bindHost();
    Duration electionTimeoutMin = electionTimeoutMin();
    Duration electionTimeoutMax = electionTimeoutMax();
    Duration readTimeout = readTimeout();
    long snapshotLogBytes = snapshotLogBytes();
    Duration closeTimeout = closeTimeout();
    boolean listener = listener();
    Optional<TlsFiles> tls = tls();
    boolean insecureNetwork = insecureNetwork();
    int bindPort = bindPort();
    boolean allowUnsupportedRatis = allowUnsupportedRatis();
    ClientPortConfig clients = clients();
    Optional<Duration> autoReplaceAfter = autoReplaceAfter();
    BootstrapSetting bootstrap = bootstrap();
    long fencingTokenFloor = fencingTokenFloor();
    boolean ephemeralPort = ephemeralPort();
  }

  /** Returns this node's own entry among the members. */
  public Member self() {
    return find(members, nodeId)
        .orElseThrow(() -> new IllegalStateException("checked at construction"));
  }

  private static Optional<Member> find(List<Member> members, String id) {
    return requireMembers(members).stream().filter(member -> member.id().equals(id)).findFirst();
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
}
