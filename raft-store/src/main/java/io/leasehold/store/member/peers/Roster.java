package io.leasehold.store.member.peers;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.PeerIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The known members, their peer ids and the links to them. Holds the configured members until the
 * node has a group. Thread-safe.
 *
 * <p>The Raft configuration decides who the members are. Their addresses come from the data
 * directory, because members that have all moved must find each other before they can write to the
 * log. Every connection, Ratis' included, and every report to another node uses these addresses.
 */
public final class Roster implements AutoCloseable {

  private final StoreConfig config;
  private final RaftPeerId self;
  private final Function<RaftPeer, String> addressOf;
  private final Function<Member, MemberLink> connect;
  private volatile Content content;

  /** Guards the creation and closing of links. */
  private final Object lock = new Object();

  private boolean closed;

  private @Nullable RaftConfiguration configuration;

  /**
   * @param isGroup whether the entries come from the group rather than the configuration
   * @param entries sorted by name
   * @param links to all other members
   */
  private record Content(
      boolean isGroup, Map<String, ConfiguredMember> entries, Map<String, MemberLink> links) {}

  public Roster(
      StoreConfig config,
      RaftPeerId self,
      Function<RaftPeer, String> addressOf,
      Function<Member, MemberLink> connect) {
    this.config = config;
    this.self = self;
    this.addressOf = addressOf;
    this.connect = connect;
    this.content = new Content(false, Map.of(), Map.of());
    set(
        false,
        config.members().stream()
            .map(member -> new ConfiguredMember(member, RaftPeerId.valueOf(member.id()), true))
            .toList());
  }

  /**
   * Adopts a configuration, including the old members during joint consensus.
   *
   * @param outside whether this node has yet to be added
   * @return whether the configuration has changed
   */
  public boolean update(RaftConfiguration group, boolean outside) {
    synchronized (lock) {
      if (group.equals(configuration)) {
        return false;
      }
      configuration = group;
    }
    List<ConfiguredMember> entries = entries(group);
    if (outside) {
      entries.removeIf(entry -> entry.peer().equals(self));
    }
    set(true, entries);
    return true;
  }

  /** Makes the next {@link #update} read the addresses again. */
  public void addressesChanged() {
    synchronized (lock) {
      configuration = null;
    }
  }

  /** Returns the peers with their current addresses. Those in the log may predate a move. */
  public List<RaftPeer> located(Collection<RaftPeer> peers) {
    return peers.stream()
        .map(peer -> RaftPeer.newBuilder(peer).setAddress(addressOf.apply(peer)).build())
        .toList();
  }

  /** Returns a configuration's members, including the old ones during joint consensus. */
  public List<Member> membersOf(RaftConfiguration group) {
    return entries(group).stream().map(ConfiguredMember::member).toList();
  }

  private List<ConfiguredMember> entries(RaftConfiguration group) {
    List<ConfiguredMember> entries = new ArrayList<>();
    // Later entries override earlier ones of the same name.
    entries.addAll(entries(group.getPreviousPeers(RaftPeerRole.LISTENER), false));
    entries.addAll(entries(group.getPreviousPeers(RaftPeerRole.FOLLOWER), true));
    entries.addAll(entries(group.getCurrentPeers(RaftPeerRole.LISTENER), false));
    entries.addAll(entries(group.getCurrentPeers(RaftPeerRole.FOLLOWER), true));
    return entries;
  }

  private List<ConfiguredMember> entries(Collection<RaftPeer> peers, boolean vote) {
    return peers.stream()
        .map(peer -> new ConfiguredMember(member(peer), peer.getId(), vote))
        .toList();
  }

  private Member member(RaftPeer peer) {
    return Member.at(PeerIdentity.nameOf(peer.getId()), addressOf.apply(peer));
  }

  private void set(boolean isGroup, List<ConfiguredMember> entries) {
    Map<String, ConfiguredMember> byName = new TreeMap<>();
    entries.forEach(entry -> byName.put(entry.member().id(), entry));
    List<MemberLink> unused = new ArrayList<>();
    synchronized (lock) {
      Map<String, MemberLink> links = new HashMap<>();
      Map<String, MemberLink> before = new HashMap<>(content.links());
      for (ConfiguredMember entry : byName.values()) {
        Member member = entry.member();
        if (member.id().equals(config.nodeId())) {
          continue;
        }
        MemberLink link = before.get(member.id());
        if (link != null && link.member().equals(member)) {
          before.remove(member.id());
        } else {
          link = connect.apply(member);
          if (closed) {
            link.close();
          }
        }
        links.put(member.id(), link);
      }
      unused.addAll(before.values());
      content = new Content(isGroup, byName, Map.copyOf(links));
    }
    unused.forEach(MemberLink::close);
  }

  public boolean isMember() {
    Content now = content;
    ConfiguredMember own = now.entries().get(config.nodeId());
    return now.isGroup() && own != null && own.peer().equals(self);
  }

  public boolean isVoter() {
    return isMember() && configured(config.nodeId()).filter(ConfiguredMember::votes).isPresent();
  }

  /** Returns all members, sorted by name. */
  public List<Member> members() {
    return content.entries().values().stream().map(ConfiguredMember::member).toList();
  }

  /** Returns the voters, sorted by name. */
  public List<Member> voters() {
    return content.entries().values().stream()
        .filter(ConfiguredMember::votes)
        .map(ConfiguredMember::member)
        .toList();
  }

  /** Returns the sorted names of the listeners. */
  public List<String> listeners() {
    return content.entries().values().stream()
        .filter(entry -> !entry.votes())
        .map(entry -> entry.member().id())
        .toList();
  }

  public Optional<ConfiguredMember> configured(String name) {
    return Optional.ofNullable(content.entries().get(name));
  }

  /** Returns a member's entry in another configuration. */
  public Optional<ConfiguredMember> configuredIn(RaftConfiguration group, String name) {
    return entries(group).stream().filter(entry -> entry.member().id().equals(name)).findFirst();
  }

  /** Returns all members' entries, sorted by name. */
  public List<ConfiguredMember> configured() {
    return List.copyOf(content.entries().values());
  }

  /** Returns the other members, sorted by name. */
  public List<ConfiguredMember> configuredOthers() {
    return content.entries().values().stream()
        .filter(entry -> !entry.member().id().equals(config.nodeId()))
        .toList();
  }

  /** Opens a link that the caller must close. */
  public MemberLink connect(Member member) {
    return connect.apply(member);
  }

  /** Returns the link to a member; empty for this node or an unknown name. */
  public Optional<MemberLink> link(String name) {
    return Optional.ofNullable(content.links().get(name));
  }

  /** The names of the other members, in order. */
  public List<String> others() {
    return content.links().keySet().stream().sorted().toList();
  }

  /** Returns the links to all other members, by name. */
  public Map<String, MemberLink> links() {
    return content.links();
  }

  public RaftPeerId peer(String name) {
    ConfiguredMember entry = content.entries().get(name);
    if (name.equals(config.nodeId())) {
      return self;
    }
    return entry == null ? RaftPeerId.valueOf(name) : entry.peer();
  }

  public boolean isClosed() {
    synchronized (lock) {
      return closed;
    }
  }

  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
    }
    content.links().values().forEach(MemberLink::close);
  }
}
