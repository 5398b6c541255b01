package io.leasehold.store.member.storage;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.patches.RatisInternals;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The content of {@code node.properties}: the data directory's format, node, Raft group and last
 * known members, and whether the node has ever joined. Thread-safe. Reads by a running node take no
 * lock, because a write may stall.
 */
public final class NodeIdentity {

  /** The newest format that this version reads, and that of a directory {@link #isPastGate}. */
  static final int FORMAT = 3;

  /** Has the same keys as {@link #FORMAT}, and lets release 15 start. */
  private static final int FORMAT_BEFORE_GATE = 2;

  /** Node identity 1: peer ids are member names, and the group id derives from them. */
  private static final String FORMAT_OF_NAMES = "1";

  public static final String FILE = Layout.IDENTITY_FILE;

  public static final long TOKEN_FLOOR_MAX = 9_999_999_999_999_999L;

  private static final int BYTES_MAX = 1 << 20;

  /**
   * The log index given to the saved membership. It is below every real index, and distinct from
   * Ratis' invalid index.
   */
  private static final long NOT_LOGGED = Long.MIN_VALUE;

  private static final String PEER = "peer";
  private static final String GROUP = "group";
  private static final String PROPOSED = "proposed";
  private static final String PEERS = "peers";
  private static final String LISTENERS = "listeners";
  private static final String LISTED = "listed";
  private static final String BACKUP = "backup";
  private static final String TOKEN_FLOOR = "tokenFloor";
  private static final String RESTORED_AT = "restoredAtSeconds";
  private static final String RESTORED_TOKEN = "restoredToken";
  private static final String HOLDER_WAIT = "holderWaitMillis";

  private static final String USE_THAT_NAME =
      "check that the right volume is mounted; if it is, use that name, or keep this directory and configure the member's own";
  private static final String LEAVE_SINGLE_NODE =
      "startSingleNode creates such a cluster, which has one member and no failover; configure a new data directory for the new cluster";

  private final Path root;
  private final StoreConfig config;
  private volatile RaftPeerId peer;
  private volatile Optional<RaftGroupId> group = Optional.empty();

  private volatile Optional<RaftGroupId> proposed = Optional.empty();

  /** The last known voters and their addresses. */
  private volatile List<RaftPeer> peers = List.of();

  private volatile List<RaftPeer> listeners = List.of();

  private volatile Origin origin = Origin.NOTHING;
  private boolean joined;
  private volatile int format = FORMAT_BEFORE_GATE;

  private NodeIdentity(Path root, StoreConfig config) {
    this.root = root;
    this.config = config;
    this.peer = newPeer("");
  }

  /**
   * The data that the cluster was bootstrapped from.
   *
   * @param backup the backup's name; empty for a fresh cluster
   * @param tokenFloor the value that fencing tokens must exceed; 0 for a fresh cluster
   * @param restoredAtSeconds the epoch second of the restore or recovery; 0 if unknown
   * @param lastToken the greatest token known of the replaced cluster; 0 if unknown
   * @param holderWait how long after the restore or recovery the replaced cluster's holders may
   *     still be working
   */
  public record Origin(
      String backup, long tokenFloor, long restoredAtSeconds, long lastToken, Duration holderWait) {

    static final Origin NOTHING = new Origin("", 0, 0, 0, Duration.ZERO);
  }

  private RaftPeerId newPeer(String backup) {
    return PeerIdentity.create(config, backup, UUID.randomUUID()).peer();
  }

  /** Writes a new identity into a directory that is empty or has only a restored table. */
  static NodeIdentity create(Path root, StoreConfig config, Origin origin) throws IOException {
    NodeIdentity identity = new NodeIdentity(root, config);
    identity.begin(origin);
    return identity;
  }

  private synchronized void begin(Origin newOrigin) throws IOException {
    peer = newPeer(newOrigin.backup());
    proposed = Optional.empty();
    origin = newOrigin;
    write();
  }

  /**
   * Reads and checks the identity.
   *
   * @throws StoreStartException if it is damaged or belongs to another node
   */
  static NodeIdentity read(Path root, StoreConfig config) throws IOException {
    NodeIdentity identity = new NodeIdentity(root, config);
    try {
      identity.check(load(root));
    } catch (IllegalArgumentException e) {
      throw new StoreStartException(
          "%s is damaged (%s): %s"
              .formatted(
                  root.resolve(FILE),
                  Quoted.line(String.valueOf(e.getMessage())),
                  Remedies.LOST_STATE),
          e);
    }
    return identity;
  }

  public RaftPeerId peer() {
    return peer;
  }

  public Origin origin() {
    return origin;
  }

  /** Returns the group that this node has last agreed to bootstrap. */
  public Optional<RaftGroupId> proposed() {
    return proposed;
  }

  /** Agrees to bootstrap a group. From now on, the peer id survives a restart. */
  public synchronized void propose(RaftGroupId id) throws IOException {
    // Write first: peers must not see an agreement that a restart would lose.
    write(Optional.of(id), format);
    proposed = Optional.of(id);
  }

  /** Whether the directory may have log entries or a table of format 3. */
  public boolean isPastGate() {
    return format == FORMAT;
  }

  /**
   * Makes release 15 reject this directory permanently. Must precede the first log entry or table
   * of format 3. Only the first call waits for the disk.
   */
  public void passGate() throws IOException {
    if (!isPastGate()) {
      synchronized (this) {
        write(proposed, FORMAT);
        format = FORMAT;
      }
    }
  }

  /** Whether a group has been assigned. The assignment is permanent. */
  public boolean hasGroup() {
    return group.isPresent();
  }

  /**
   * Returns the group id.
   *
   * @throws IllegalStateException if there is no group yet
   */
  public RaftGroupId groupId() {
    return group.orElseThrow(() -> new IllegalStateException("there is no group yet"));
  }

  /**
   * Returns the group with all known members. A listener has its role from the start, because Ratis
   * cannot turn a server that started as a voter into one.
   */
  public synchronized RaftGroup group() {
    List<RaftPeer> all = Peers.all(peers, listeners);
    if (config.listener() && !isNamed()) {
      all.add(Peers.peer(peer, config.self().address(), RaftPeerRole.LISTENER));
    }
    return RaftGroup.valueOf(groupId(), all);
  }

  /**
   * Returns the group to start Ratis with. Ratis does not start a server that is missing from its
   * group, but accepts an empty group and then uses the log's configuration.
   */
  public synchronized RaftGroup groupToStart() {
    RaftGroup known = group();
    return known.getPeer(peer) == null ? RaftGroup.valueOf(groupId()) : known;
  }

  /** Returns the saved membership. */
  public RaftConfiguration members() {
    return RatisInternals.configuration(peers, listeners, NOT_LOGGED);
  }

  /** Whether the saved membership includes this node. */
  public boolean isNamed() {
    return Stream.concat(peers.stream(), listeners.stream())
        .anyMatch(each -> each.getId().equals(peer));
  }

  /**
   * Saves the group permanently.
   *
   * @param founds whether this node is an initial member, and so keeps its origin
   */
  synchronized void enter(RaftGroup entered, boolean founds) throws IOException {
    if (hasGroup()) {
      throw new IllegalStateException("the data directory already belongs to a group");
    }
    if (!founds) {
      origin = Origin.NOTHING;
    }
    group = Optional.of(entered.getGroupId());
    peers =
        founds
            ? asListed(list(), entered.getPeers(), RaftPeerRole.FOLLOWER)
            : located(entered.getPeers(), RaftPeerRole.FOLLOWER);
    write();
  }

  /** Saves the current members for the next start. */
  public synchronized void know(Supplier<RaftConfiguration> latest) throws IOException {
    RaftConfiguration members = latest.get(); // under the lock, so the newest is written last
    List<RaftPeer> nowVoting =
        located(members.getAllPeers(RaftPeerRole.FOLLOWER), RaftPeerRole.FOLLOWER);
    List<RaftPeer> nowListening =
        located(members.getAllPeers(RaftPeerRole.LISTENER), RaftPeerRole.LISTENER);
    if (!Peers.text(nowVoting).equals(Peers.text(peers))
        || !Peers.text(nowListening).equals(Peers.text(listeners))) {
      peers = nowVoting;
      listeners = nowListening;
      write();
    }
  }

  /**
   * Returns a member's saved address, which reflects changes to the configured list, or else the
   * peer's own address.
   */
  public String addressOf(RaftPeer member) {
    return Stream.concat(peers.stream(), listeners.stream())
        .filter(each -> each.getId().equals(member.getId()))
        .findFirst()
        .orElse(member)
        .getAddress();
  }

  /** Saves a member's new address, and returns whether that is a change. */
  public synchronized boolean move(RaftPeerId member, String address) throws IOException {
    String before = Peers.text(Peers.all(peers, listeners));
    peers = Peers.moved(peers, member, address);
    listeners = Peers.moved(listeners, member, address);
    boolean changed = !before.equals(Peers.text(Peers.all(peers, listeners)));
    if (changed) {
      write();
    }
    return changed;
  }

  /** Saved addresses take precedence over those in the log. */
  private List<RaftPeer> located(Collection<RaftPeer> members, RaftPeerRole role) {
    return Peers.sorted(
        members.stream().map(each -> Peers.peer(each.getId(), addressOf(each), role)));
  }

  /** Overrides addresses with those in the list. */
  private List<RaftPeer> asListed(
      Map<String, String> list, Collection<RaftPeer> members, RaftPeerRole role) {
    return Peers.sorted(
        members.stream()
            .map(each -> {
              String moved = list.get(PeerIdentity.nameOf(each.getId()));
              return Peers.peer(each.getId(), moved == null ? each.getAddress() : moved, role);
            }));
  }

  private Map<String, String> list() {
    return config.members().stream().collect(Collectors.toMap(Member::id, Member::address));
  }

  /** Returns the configured addresses that have changed since the last write. */
  private Map<String, String> movedSince(Map<String, String> before) {
    Map<String, String> moved = list();
    moved.entrySet().removeAll(before.entrySet());
    return moved;
  }

  synchronized boolean hasJoined() {
    return joined;
  }

  /** Records permanently that the node has joined. Called before the first vote. */
  public synchronized void joined() throws IOException {
    if (!joined) {
      joined = true;
      write();
    }
  }

  /**
   * The part of an identity that recovery needs.
   *
   * @param since the restore time if recorded, or else the identity file's modification time.
   *     Recovery computes the new token floor from the time elapsed since then
   * @param group the Raft group's storage directory; empty if the node has not entered a group
   * @param hasIntactName whether the cluster name agrees with the peer id
   */
  public record Summary(
      String cluster,
      long tokenFloor,
      Instant since,
      Optional<Path> group,
      boolean hasIntactName) {}

  /** Reads the identity of any node without changing it. */
  public static Summary summary(Path root) throws IOException {
    try {
      Properties identity = load(root);
      String cluster = identity.getProperty("cluster", "");
      Origin origin = origin(identity);
      List<String> names = List.of(identity.getProperty("members", "").split(",", -1));
      Optional<RaftGroupId> group =
          isOfNames(identity)
              ? Optional.of(groupIdOfNames(cluster, names, origin.backup()))
              : parseGroup(identity);
      return new Summary(
          cluster,
          origin.tokenFloor(),
          origin.restoredAtSeconds() > 0
              ? Instant.ofEpochSecond(origin.restoredAtSeconds())
              : Files.getLastModifiedTime(root.resolve(FILE)).toInstant(),
          group.map(id -> Layout.raft(root).resolve(id.getUuid().toString())),
          PeerIdentity.of(identity.getProperty(PEER, "")).fitsCluster(cluster));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is damaged (%s)".formatted(FILE, Quoted.line(String.valueOf(e.getMessage()))), e);
    }
  }

  /**
   * Loads the file and checks its format.
   *
   * @throws IllegalArgumentException if it is damaged
   */
  private static Properties load(Path root) throws IOException {
    if (Files.size(root.resolve(FILE)) > BYTES_MAX) {
      throw new IllegalArgumentException("larger than " + BYTES_MAX + " bytes");
    }
    Properties identity = new Properties();
    try (var reader = Files.newBufferedReader(root.resolve(FILE), StandardCharsets.UTF_8)) {
      identity.load(reader);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("not UTF-8", e);
    }
    String format = identity.getProperty("format", "");
    if (!format.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException("invalid format");
    }
    if (Integer.parseInt(format) > FORMAT) {
      throw new StoreStartException(
          "data directory %s has format '%s' and this version reads %s: start the version that wrote it, or a newer one; if no newer version has run here, move the damaged %s aside and try again"
              .formatted(root, format, FORMAT, FILE),
          null);
    }
    String written = identity.getProperty("joined", "");
    if (!written.equals("true") && !written.equals("false")) {
      // This key is written last, so without it any other line may be incomplete.
      throw new IllegalArgumentException("truncated");
    }
    return identity;
  }

  private static boolean isOfNames(Properties identity) {
    return FORMAT_OF_NAMES.equals(identity.getProperty("format"));
  }

  private static Optional<RaftGroupId> parseGroup(Properties identity) {
    String id = identity.getProperty(GROUP, "");
    if (id.isEmpty() && Boolean.parseBoolean(identity.getProperty("joined"))) {
      // Treat the file as damaged: entering a group again would delete the log and vote, yet keep
      // the voter's identity.
      throw new IllegalArgumentException("no group id");
    }
    if (id.isEmpty()) {
      return Optional.empty();
    }
    RaftGroupId group = RaftGroupId.valueOf(UUID.fromString(id));
    if (group.equals(RaftGroupId.emptyGroupId())) {
      throw new IllegalArgumentException("invalid group id");
    }
    return Optional.of(group);
  }

  private static void requireDistinctPeers(Properties identity) {
    for (String key : List.of(PEERS, LISTENERS, LISTED)) {
      List<RaftPeer> list = Peers.parse(identity.getProperty(key, ""));
      if (list.stream().map(RaftPeer::getId).distinct().count() < list.size()) {
        throw new IllegalArgumentException("duplicate member in '" + key + "'");
      }
    }
  }

  private synchronized void check(Properties identity) throws IOException {
    checkOwner(identity);
    format = Math.max(format, Integer.parseInt(identity.getProperty("format")));
    origin = origin(identity);
    joined = Boolean.parseBoolean(identity.getProperty("joined"));
    if (isOfNames(identity)) {
      readNames(identity.getProperty("members", ""));
    } else {
      readPeers(identity);
    }
  }

  private static Origin origin(Properties identity) {
    String backup = identity.getProperty(BACKUP, "");
    String floor = identity.getProperty(TOKEN_FLOOR, backup.isEmpty() ? "0" : "");
    if (!backup.matches("[0-9a-f-]{0,100}") || !floor.matches("[0-9]{1,16}")) {
      throw new IllegalArgumentException("invalid backup name or token floor");
    }
    String restoredAt = identity.getProperty(RESTORED_AT, "0");
    String token = identity.getProperty(RESTORED_TOKEN, "0");
    String wait = identity.getProperty(HOLDER_WAIT, "0");
    if (!restoredAt.matches("[0-9]{1,16}")
        || !token.matches("[0-9]{1,16}")
        || !wait.matches("[0-9]{1,8}")) {
      throw new IllegalArgumentException("invalid restore time, token or wait");
    }
    return new Origin(
        backup,
        Long.parseLong(floor),
        Long.parseLong(restoredAt),
        Long.parseLong(token),
        Duration.ofMillis(Long.parseLong(wait)));
  }

  /** Reads node identity 1. */
  private void readNames(String found) {
    List<String> listed = config.members().stream().map(Member::id).toList();
    List<String> names = List.of(found.split(",", -1));
    if (!listed.containsAll(names)) {
      throw new StoreStartException(
          "data directory %s belongs to a cluster of members %s, but this node was started with %s: list all members"
              .formatted(root, Quoted.line(found), String.join(",", listed)),
          null);
    }
    peer = RaftPeerId.valueOf(config.nodeId());
    group = Optional.of(groupIdOfNames(config.cluster(), names, origin.backup()));
    peers =
        asListed(
            list(),
            names.stream()
                .map(name -> RaftPeer.newBuilder().setId(RaftPeerId.valueOf(name)).build())
                .toList(),
            RaftPeerRole.FOLLOWER);
  }

  /**
   * Derives the group id of node identity 1.
   *
   * @param names the initial members
   * @param backup the backup's name; empty for a fresh cluster
   */
  private static RaftGroupId groupIdOfNames(String cluster, List<String> names, String backup) {
    String name =
        "leasehold:" + cluster + ":" + names.stream().sorted().collect(Collectors.joining(","));
    if (!backup.isEmpty()) {
      name += ":" + backup;
    }
    return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  private void readPeers(Properties identity) throws IOException {
    requireDistinctPeers(identity);
    PeerIdentity own = PeerIdentity.of(RaftPeerId.valueOf(identity.getProperty(PEER, "")));
    if (!own.name().equals(config.nodeId())) {
      throw new IllegalArgumentException("invalid peer id");
    }
    peer = own.peer();
    group = parseGroup(identity);
    proposed =
        Optional.of(identity.getProperty(PROPOSED, ""))
            .filter(id -> !id.isEmpty())
            .map(id -> RaftGroupId.valueOf(UUID.fromString(id)));
    Map<String, String> moved = movedSince(Peers.addresses(identity.getProperty(LISTED, "")));
    peers = asListed(moved, Peers.parse(identity.getProperty(PEERS, "")), RaftPeerRole.FOLLOWER);
    listeners =
        asListed(moved, Peers.parse(identity.getProperty(LISTENERS, "")), RaftPeerRole.LISTENER);
    if (!moved.isEmpty()) {
      write();
    }
    if (!hasGroup() && (proposed.isEmpty() || !isForThisList())) {
      // Take a new peer id: this may be a copy of a directory that later voted under the saved one.
      begin(origin);
    }
  }

  private boolean isForThisList() {
    return PeerIdentity.of(peer)
        .beginning()
        .equals(PeerIdentity.create(config, origin.backup(), new UUID(0, 0)).beginning());
  }

  /**
   * Compares the names with the configured ones. The peer id repeats both, which distinguishes a
   * damaged name from another member's directory.
   */
  private void checkOwner(Properties identity) {
    String cluster = identity.getProperty("cluster", "");
    String node = identity.getProperty("node", "");
    PeerIdentity saved = PeerIdentity.of(identity.getProperty(PEER, ""));
    if (!cluster.equals(config.cluster())) {
      if (saved.cluster().equals(PeerIdentity.of(newPeer("")).cluster())) {
        throw new IllegalArgumentException("invalid cluster name");
      }
      boolean singleNode =
          cluster.equals("dev")
              && identity.getProperty(LISTED, "").matches("n1=127\\.0\\.0\\.1:\\d+");
      throw otherOwner(
          "cluster", cluster, config.cluster(), singleNode ? LEAVE_SINGLE_NODE : USE_THAT_NAME);
    }
    if (!node.equals(config.nodeId())) {
      if (saved.name().equals(config.nodeId())) {
        throw new IllegalArgumentException("invalid node name");
      }
      throw otherOwner("node", node, config.nodeId(), USE_THAT_NAME);
    }
  }

  private StoreStartException otherOwner(String what, String found, String wanted, String remedy) {
    return new StoreStartException(
        "data directory %s belongs to %s '%s' and not to '%s': %s"
            .formatted(root, what, Quoted.line(found), wanted, remedy),
        null);
  }

  private synchronized void write() throws IOException {
    write(proposed, format);
  }

  private synchronized void write(Optional<RaftGroupId> proposal, int newFormat)
      throws IOException {
    PlatformFiles.CURRENT.replace(
        root.resolve(FILE),
        List.of(
            "# Whose folder this is. Do not edit, and do not copy the folder to another node.",
            "format=" + newFormat,
            "cluster=" + config.cluster(),
            "node=" + config.nodeId(),
            PEER + "=" + peer,
            GROUP + "=" + group.map(id -> id.getUuid().toString()).orElse(""),
            PROPOSED + "=" + proposal.map(id -> id.getUuid().toString()).orElse(""),
            PEERS + "=" + Peers.text(peers),
            LISTENERS + "=" + Peers.text(listeners),
            LISTED + "=" + Member.textOf(config.members()),
            BACKUP + "=" + origin.backup(),
            TOKEN_FLOOR + "=" + origin.tokenFloor(),
            RESTORED_AT + "=" + origin.restoredAtSeconds(),
            RESTORED_TOKEN + "=" + origin.lastToken(),
            HOLDER_WAIT + "=" + origin.holderWait().plusNanos(999_999).toMillis(),
            "joined=" + joined,
            ""));
  }
}
