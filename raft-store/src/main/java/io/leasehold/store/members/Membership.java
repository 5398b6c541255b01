package io.leasehold.store.members;

import static java.util.stream.Collectors.joining;

import io.leasehold.concurrent.Threads;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.codec.EntryCodec;
import io.leasehold.store.folder.DataDirectory;
import io.leasehold.store.folder.Peers;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in its group: how it comes into one, and whether it is a member of it. Safe for
 * many threads.
 */
public final class Membership implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  /** What a member reads that does not say so: it is of a version that was never asked. */
  private static final int FIRST_FORMAT = 1;

  private static final Duration ASK_PAUSE = Duration.ofSeconds(5);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  private final StoreConfig config;
  private final DataDirectory folder;
  private final Server local;
  private final Roster roster;
  private final Listener listener;
  private final Ticker ticker;
  private final PeerDiscovery search;
  private final MemberWatch watch;
  private final Map<String, Integer> formats = new ConcurrentHashMap<>();
  private String toldMembers = "";
  private volatile long askedNanos;
  private volatile boolean wasLeader;
  private volatile boolean closed;

  /** What it needs of this node's server. */
  public interface Server {

    /** Whether this node is in a group, or follows one at least, and its part has begun. */
    boolean isBound();

    /** Returns the server, as Ratis has it, once there is a group. */
    RaftServer.Division division();

    /** Whether it is in the group, and will be when a change that is under way is done. */
    boolean isToStay();

    /** Returns whom it follows, itself included. */
    Optional<String> leader();

    /** Returns what it knows as a leader; empty if it does not lead. */
    Optional<LeaderView> lead();

    /** Returns the last entry of its log, on disk or not; -1 without one. */
    long lastIndex();
  }

  /** Is told what becomes of it. */
  public interface Listener {

    /** Others are in the group now. */
    void membersChanged();

    /** The group has gone on without this node. */
    void dismissed();

    /** This node cannot take part in the group that was found for it. */
    void failed(Exception cause);
  }

  /**
   * @param local this node's server, which need not be in a group yet
   */
  public Membership(
      StoreConfig config,
      DataDirectory folder,
      Server local,
      Roster roster,
      PauseDetector pauses,
      Ticker ticker,
      Timer timer,
      Listener listener) {
    this.config = config;
    this.folder = folder;
    this.local = local;
    this.roster = roster;
    this.listener = listener;
    this.ticker = ticker;
    this.askedNanos = ticker.nanos();
    this.watch = new MemberWatch(pauses, ticker, roster::peer);
    this.search = new PeerDiscovery(config, folder.identity().peer(), roster, timer);
  }

  /** What this node says of itself. */
  PeerInfo peerInfo() {
    return local.isBound()
        ? peerInfo(members().getLogEntryIndex(), Optional.of(group()))
        : peerInfo(-1, Optional.empty());
  }

  /** Answers who asks for that. */
  public ServerServiceDefinition peerInfoService() {
    return PeerInfoService.service(this::peerInfo);
  }

  private PeerInfo peerInfo(long changedAt, Optional<RaftGroup> group) {
    return new PeerInfo(
        folder.identity().peer(), EntryCodec.FORMAT, config.listener(), changedAt, group);
  }

  /** Not with this node in it while it only listens: whoever asks would take it for a member. */
  private RaftGroup group() {
    RaftConfiguration known = members();
    List<RaftPeer> peers =
        Peers.all(
            known.getAllPeers(RaftPeerRole.FOLLOWER), known.getAllPeers(RaftPeerRole.LISTENER));
    if (!roster.isMember()) {
      peers.removeIf(each -> each.getId().equals(folder.identity().peer()));
    }
    return RaftGroup.valueOf(folder.identity().groupId(), peers);
  }

  /** Those in the log; or, where that has none and Ratis was started without any, those noted. */
  private RaftConfiguration members() {
    RaftConfiguration inLog = local.division().getRaftConf();
    return inLog.getAllPeers(RaftPeerRole.FOLLOWER).isEmpty() ? folder.identity().members() : inLog;
  }

  /**
   * Looks for a group if there is none in the folder; where this node is alone it has one when this
   * returns.
   *
   * @param server which has been started
   */
  public void start(RaftServer server) throws IOException {
    if (!folder.identity().hasGroup()) {
      search.start(new GroupEntry(server));
    }
  }

  /** Into the group that was found. */
  private final class GroupEntry implements PeerDiscovery.Found {

    private final RaftServer server;

    GroupEntry(RaftServer server) {
      this.server = server;
    }

    @Override
    public void enter(RaftGroup group, boolean founds) throws IOException {
      folder.enter(group, founds);
      // The others enter in a moment: asked now, they would be taken for missing until the next
      // time.
      askedNanos = ticker.nanos();
      RaftGroup entered = folder.identity().group();
      RaftClientReply reply =
          server.groupManagement(
              GroupManagementRequest.newAdd(
                  ClientId.randomId(), server.getId(), 0, entered, false));
      if (!reply.isSuccess()) {
        throw new IOException("the Raft server cannot join its group", reply.getException());
      }
    }

    @Override
    public void failed(Exception cause) {
      if (!closed) {
        listener.failed(cause);
      }
    }
  }

  /**
   * Looks who is in the group by now. That changes when it is written into the log, not only when
   * it is committed.
   */
  public synchronized void follow() {
    RaftConfiguration members = members();
    boolean before = roster.isMember();
    if (!roster.update(members, isOutside(members))) {
      return;
    }
    listener.membersChanged();
    if (members.getLogEntryIndex() >= 0) {
      Threads.named("leasehold-" + config.nodeId() + "-members", this::note).start();
    }
    if (roster.isMember()) {
      tellMembers();
    } else if (!before) {
      LOG.warn("node {} is waiting: {}", config.nodeId(), notAMember());
    } else if (!local.division().getInfo().isLeader() && !local.isToStay()) {
      listener.dismissed();
    }
  }

  /** Each leader writes them into the log anew. */
  private void tellMembers() {
    String members = roster.members().stream().map(Member::text).collect(joining(", "));
    if (!members.equals(toldMembers)) {
      toldMembers = members;
      LOG.info("node {}: the members are {}", config.nodeId(), members);
    }
  }

  /**
   * The newest format of log entries that all members read, as far as they have said: during an
   * upgrade some are older than others, and an entry that one cannot read would stop it.
   */
  public int sharedFormat() {
    return roster.others().stream()
        .mapToInt(member -> formats.getOrDefault(member, FIRST_FORMAT))
        .reduce(EntryCodec.FORMAT, Math::min);
  }

  /**
   * Asks the others now and then what entries they read, and whether this node is still in their
   * group: a listener that has been taken out is not told, nor is anybody who was away.
   */
  public void tick() {
    boolean isLeader = local.leader().filter(config.nodeId()::equals).isPresent();
    if (isLeader && !wasLeader) {
      askFormats();
    }
    wasLeader = isLeader;
    if (ticker.nanos() - askedNanos < ASK_PAUSE.toNanos()) {
      return;
    }
    var unused = ask();
  }

  /** A new leader needs the formats before the next regular round, which also reports failures. */
  private void askFormats() {
    roster
        .links()
        .forEach(
            (member, link) -> {
              var unused =
                  link.fetchInfo(ANSWER_LIMIT)
                      .thenAccept(answer -> formats.put(member, answer.entryFormat()));
            });
  }

  /**
   * Asks them now.
   *
   * @return completes when all have answered, or had the time to; if one of them has dismissed this
   *     node, that has been told
   */
  public CompletableFuture<Void> ask() {
    askedNanos = ticker.nanos();
    formats.keySet().retainAll(roster.others());
    watch.asked(roster.others());
    return CompletableFuture.allOf(
        roster.links().entrySet().stream()
            .map(each -> ask(each.getKey(), each.getValue()))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> ask(String member, MemberLink link) {
    return link.fetchInfo(ANSWER_LIMIT)
        .handle(
            (answer, failure) -> {
              if (failure == null) {
                hear(member, answer);
              } else {
                watch.unanswered(member, failure);
              }
              return null;
            });
  }

  private void hear(String member, PeerInfo answer) {
    formats.put(member, answer.entryFormat());
    watch.answered(member, answer, folder.identity().groupId());
    boolean isOurs =
        answer.group().map(RaftGroup::getGroupId).equals(Optional.of(folder.identity().groupId()));
    if (isOurs
        && roster.isMember()
        && answer.knowsWithout(folder.identity().peer(), members().getLogEntryIndex())) {
      listener.dismissed();
    }
  }

  /** Elsewhere, as the disk may stand still. */
  private void note() {
    try {
      folder.identity().know(local.division()::getRaftConf);
    } catch (IOException e) {
      LOG.warn("node {} cannot save the member list", config.nodeId(), e);
    }
  }

  /** Nothing in the log and nothing on disk says that this node is in the group it follows. */
  private boolean isOutside(RaftConfiguration members) {
    return members.getLogEntryIndex() < 0 && !folder.identity().isNamed();
  }

  private String notAMember() {
    return "this node is not a member, because its data directory is new or it was removed: add it on another member with 'members add %s=%s --http …' (docs/operations.md, A lost disk)"
        .formatted(config.nodeId(), config.self().address());
  }

  /** What is wrong with other members as far as this node can tell, and what to do. */
  public Map<String, String> warnings() {
    return local.isBound() ? watch.warnings(local.lead(), local.lastIndex()) : Map.of();
  }

  /**
   * That this member itself is far behind, and what to do.
   *
   * @param entries of the log that it has not applied
   */
  public static Optional<String> warning(long entries) {
    return entries > MemberWatch.ENTRIES_BEHIND_MAX
        ? Optional.of("this member " + MemberWatch.behind(entries))
        : Optional.empty();
  }

  /** Why this node does not serve yet, and what to do; empty once it does. */
  public Optional<String> waitsFor() {
    if (!local.isBound()) {
      return Optional.of(search.waitsFor());
    }
    return roster.isMember() ? Optional.empty() : Optional.of(notAMember());
  }

  @Override
  public void close() {
    closed = true;
    search.close();
  }
}
