package io.leasehold.store.member.storage;

import static io.leasehold.store.member.storage.IdentityFile.FORMAT;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.Remedies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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

  /** That of an old directory until the gate. It has the keys of {@link IdentityFile#FORMAT}. */
  private static final int FORMAT_BEFORE_GATE = 2;

  public static final String FILE = Layout.IDENTITY_FILE;

  public static final long TOKEN_FLOOR_MAX = 9_999_999_999_999_999L;

  private final Path root;
  private final StoreConfig config;
  private volatile RaftPeerId peer;
  private volatile Optional<RaftGroupId> group = Optional.empty();

  private volatile Optional<RaftGroupId> proposed = Optional.empty();

  private volatile SavedMembers members = SavedMembers.NONE;
  private volatile ClusterOrigin origin = ClusterOrigin.NOTHING;
  private boolean joined;
  private volatile int format = FORMAT;

  private NodeIdentity(Path root, StoreConfig config) {
    this.root = root;
    this.config = config;
    this.peer = newPeer("");
  }

  private RaftPeerId newPeer(String backup) {
    return PeerIdentity.create(config, backup, UUID.randomUUID()).peer();
  }

  /** Writes a new identity into a directory that is empty or has only a restored table. */
  static NodeIdentity create(Path root, StoreConfig config, ClusterOrigin origin)
      throws IOException {
    NodeIdentity identity = new NodeIdentity(root, config);
    identity.begin(origin);
    return identity;
  }

  private synchronized void begin(ClusterOrigin newOrigin) throws IOException {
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
      identity.check(IdentityFile.load(root));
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

  public ClusterOrigin origin() {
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
   * of format 3. Only the first call for a directory of an earlier format waits for the disk.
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
    List<RaftPeer> all = members.all();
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
    return members.configuration();
  }

  /** Whether the saved membership includes this node. */
  public boolean isNamed() {
    return members.find(peer).isPresent();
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
      origin = ClusterOrigin.NOTHING;
    }
    group = Optional.of(entered.getGroupId());
    members =
        founds
            ? SavedMembers.asListed(list(), entered.getPeers(), members.listeners())
            : members.replacedBy(entered.getPeers(), members.listeners());
    write();
  }

  /** Saves the current members for the next start. */
  public synchronized void know(Supplier<RaftConfiguration> latest) throws IOException {
    RaftConfiguration now = latest.get(); // under the lock, so the newest is written last
    var _ =
        save(
            members.replacedBy(
                now.getAllPeers(RaftPeerRole.FOLLOWER), now.getAllPeers(RaftPeerRole.LISTENER)));
  }

  /**
   * Returns a member's saved address, which reflects changes to the configured list, or else the
   * peer's own address.
   */
  public String addressOf(RaftPeer member) {
    return members.addressOf(member);
  }

  /** Saves a member's new address, and returns whether that is a change. */
  public synchronized boolean move(RaftPeerId member, String address) throws IOException {
    return save(members.moved(member, address));
  }

  private boolean save(SavedMembers latest) throws IOException {
    boolean changed = !latest.isSameAs(members);
    if (changed) {
      members = latest;
      write();
    }
    return changed;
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

  private synchronized void check(IdentityFile file) throws IOException {
    file.checkOwner(config);
    format = Math.max(FORMAT_BEFORE_GATE, file.format());
    origin = file.origin();
    joined = file.joined();
    if (file.isOfNames()) {
      readNames(file);
    } else {
      readPeers(file);
    }
  }

  /** Reads node identity 1. */
  private void readNames(IdentityFile file) {
    List<String> listed = config.members().stream().map(Member::id).toList();
    List<String> names = file.names();
    if (!listed.containsAll(names)) {
      throw new StoreStartException(
          "data directory %s belongs to a cluster of members %s, but this node was started with %s: list all members"
              .formatted(root, Quoted.line(String.join(",", names)), String.join(",", listed)),
          null);
    }
    peer = RaftPeerId.valueOf(config.nodeId());
    group = Optional.of(file.groupOfNames());
    members =
        SavedMembers.asListed(
            list(),
            names.stream()
                .map(name -> RaftPeer.newBuilder().setId(RaftPeerId.valueOf(name)).build())
                .toList(),
            List.of());
  }

  private void readPeers(IdentityFile file) throws IOException {
    file.requireDistinctPeers();
    PeerIdentity own = PeerIdentity.of(file.peer());
    if (!own.name().equals(config.nodeId())) {
      throw new IllegalArgumentException("invalid peer id");
    }
    peer = own.peer();
    group = file.group();
    proposed = file.proposed();
    Map<String, String> moved = movedSince(file.listed());
    members = SavedMembers.asListed(moved, file.voters(), file.listeners());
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

  private synchronized void write() throws IOException {
    write(proposed, format);
  }

  private synchronized void write(Optional<RaftGroupId> proposal, int newFormat)
      throws IOException {
    new IdentityFile.Content(newFormat, peer, group, proposal, members, origin, joined)
        .write(root, config);
  }
}
