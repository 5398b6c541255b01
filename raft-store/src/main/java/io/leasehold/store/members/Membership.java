package io.leasehold.store.members;

import static java.util.stream.Collectors.joining;

import io.leasehold.concurrent.Threads;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.StoreOptions;
import io.leasehold.store.codec.EntryCodec;
import io.leasehold.store.folder.DataDirectory;
import io.leasehold.store.folder.FormatsFile;
import io.leasehold.store.folder.Peers;
import io.leasehold.store.workaround.ServerView;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enters this node's Raft group and tracks whether the node is a member. Thread-safe. */
public final class Membership implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  private final StoreConfig config;
  private final DataDirectory directory;
  private final Server local;
  private final Roster roster;
  private final Listener listener;
  private final Ticker ticker;
  private final PeerDiscovery search;
  private final MemberWatch watch;
  private final Supplier<ReplicaCondition> condition;
  private final boolean mayBootstrap;
  private final ReplacementLimit replacementLimit;
  private final ReplacementAdvice advice;
  private final EntryFormats formats;
  private final FormatsFile formatsFile;
  private final Map<String, Optional<String>> clientAddresses = new ConcurrentHashMap<>();
  private String toldMembers = "";
  private volatile long askedNanos;
  private volatile boolean wasLeader;
  private volatile CompletableFuture<Void> formatPoll = CompletableFuture.completedFuture(null);
  private volatile boolean closed;

  /** The local Raft server. */
  public interface Server extends ServerView {

    /** Whether this node is a member and remains one after any pending change. */
    boolean isToStay();

    /** Empty unless this node is the leader. */
    Optional<LeaderView> lead();

    /** Returns the last log index, flushed or not; -1 if the log is empty. */
    long lastIndex();
  }

  public interface Listener {

    void membersChanged();

    /** This node was removed from the cluster. */
    void dismissed();

    /** This node could not enter the discovered group. */
    void failed(Exception cause);
  }

  /**
   * @param local this node's server, which need not be in a group yet
   */
  public Membership(
      StoreConfig config,
      StoreOptions options,
      DataDirectory directory,
      Server local,
      Roster roster,
      PauseDetector pauses,
      Ticker ticker,
      Timer timer,
      Supplier<ReplicaCondition> condition,
      Listener listener) {
    this.config = config;
    this.directory = directory;
    this.local = local;
    this.roster = roster;
    this.condition = condition;
    this.listener = listener;
    this.ticker = ticker;
    this.askedNanos = ticker.nanos();
    this.formatsFile = new FormatsFile(directory.root(), config.nodeId());
    this.formats =
        new EntryFormats(
            () -> roster.others().stream().map(roster::peer).toList(), formatsFile.saved());
    this.replacementLimit =
        new ReplacementLimit(ticker, name -> roster.configured(name).isPresent());
    this.advice = new ReplacementAdvice(options.autoReplaceAfter(), replacementLimit);
    this.watch = new MemberWatch(pauses, ticker, roster::peer, this::otherDirectory);
    // A restore or recovery is an explicit request for a new cluster.
    this.mayBootstrap = options.bootstrap() || !directory.identity().origin().backup().isEmpty();
    this.search =
        new PeerDiscovery(config, directory.identity().peer(), mayBootstrap, roster, timer);
  }

  PeerInfo peerInfo() {
    return local.isBound()
        ? peerInfo(members().getLogEntryIndex(), Optional.of(group()))
        : peerInfo(-1, Optional.empty());
  }

  public ServerServiceDefinition peerInfoService() {
    return PeerInfoService.service(
        question -> {
          replacementLimit.merge(question.replacements());
          return peerInfo();
        });
  }

  RaftGroupId groupId() {
    return directory.identity().groupId();
  }

  ReplacementLimit replacementLimit() {
    return replacementLimit;
  }

  private PeerInfo peerInfo(long changedAt, Optional<RaftGroup> group) {
    return new PeerInfo(
        directory.identity().peer(),
        EntryCodec.FORMAT,
        config.listener(),
        changedAt,
        group,
        formats.upgraded(),
        ownClientAddress(),
        mayBootstrap,
        group.isPresent() && predecessor().isPresent(),
        replacementLimit.ages(),
        Optional.of(condition.get()));
  }

  /**
   * Returns the peer of this node's name that it could replace; empty if its own data directory is
   * or was a member's. The last configuration that a former member received names that member or,
   * if it removed itself as the leader, nobody of its name.
   *
   * <p>While a new node catches up, its log may end before its name was added. The membership that
   * it saved on entering the group then applies.
   */
  private Optional<ConfiguredMember> predecessor() {
    RaftPeerId self = directory.identity().peer();
    RaftConfiguration known = members();
    boolean isLogged =
        known.getLogEntryIndex() >= 0
            && known.getPeer(self, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    return isLogged || directory.identity().isNamed()
        ? Optional.empty()
        : roster
            .configured(config.nodeId())
            .or(() -> roster.configuredIn(directory.identity().members(), config.nodeId()))
            .filter(member -> !member.peer().equals(self));
  }

  private String otherDirectory(String name, PeerInfo answer) {
    return advice.aboutOther(
        roster.configured(name).filter(member -> member.isReplaceableBy(answer, groupId())));
  }

  private Optional<String> ownClientAddress() {
    Member self = config.self();
    return config
        .clientPort()
        .map(
            port ->
                port.advertisedAddress()
                    .orElseGet(() -> new Member(self.id(), self.host(), port.port()).address()));
  }

  /** Returns the address of a member's client port, as last reported. */
  public Optional<String> clientAddress(String member) {
    return member.equals(config.nodeId())
        ? ownClientAddress()
        : clientAddresses.getOrDefault(member, Optional.empty());
  }

  /** Omits this node until it is added, so that peers do not mistake it for a member. */
  private RaftGroup group() {
    RaftConfiguration known = members();
    List<RaftPeer> peers =
        Peers.all(
            known.getAllPeers(RaftPeerRole.FOLLOWER), known.getAllPeers(RaftPeerRole.LISTENER));
    if (!roster.isMember()) {
      peers.removeIf(each -> each.getId().equals(directory.identity().peer()));
    }
    return RaftGroup.valueOf(directory.identity().groupId(), peers);
  }

  /** Returns Ratis' configuration, or the saved one if that is empty. */
  private RaftConfiguration members() {
    RaftConfiguration inLog = local.division().getRaftConf();
    return inLog.getAllPeers(RaftPeerRole.FOLLOWER).isEmpty()
        ? directory.identity().members()
        : inLog;
  }

  /**
   * Starts discovery unless the node has a group. A single-node cluster has one when this returns.
   *
   * @param server a started server
   */
  public void start(RaftServer server) throws IOException {
    if (!directory.identity().hasGroup()) {
      search.start(new GroupEntry(server));
    }
  }

  private final class GroupEntry implements PeerDiscovery.Found {

    private final RaftServer server;

    GroupEntry(RaftServer server) {
      this.server = server;
    }

    @Override
    public void enter(RaftGroup group, boolean founds) throws IOException {
      directory.enter(group, founds);
      // Delay the first poll, which would report peers that are about to enter as missing.
      askedNanos = ticker.nanos();
      RaftGroup entered = directory.identity().group();
      RaftClientReply reply =
          server.groupManagement(
              GroupManagementRequest.newAdd(
                  ClientId.randomId(), server.getId(), 0, entered, false));
      if (!reply.isSuccess()) {
        throw new IOException("the Raft server cannot join its group", reply.getException());
      }
    }

    @Override
    public void answered(PeerInfo answer) {
      remember(answer);
    }

    @Override
    public void failed(Exception cause) {
      if (!closed) {
        listener.failed(cause);
      }
    }
  }

  /** Refreshes the membership. A change takes effect when it is appended, before it commits. */
  public synchronized void follow() {
    RaftConfiguration members = members();
    boolean before = roster.isMember();
    if (!roster.update(members, isOutside(members))) {
      return;
    }
    listener.membersChanged();
    // A node that has yet to be added keeps the membership that it discovered, which is newer.
    if (members.getLogEntryIndex() >= 0
        && (before || roster.isMember() || directory.identity().isNamed())) {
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

  /** Logs only changes, since every new leader appends the configuration again. */
  private void tellMembers() {
    String members = roster.members().stream().map(Member::text).collect(joining(", "));
    if (!members.equals(toldMembers)) {
      toldMembers = members;
      LOG.info("node {}: the members are {}", config.nodeId(), members);
    }
  }

  /**
   * Returns the newest entry format that all members have reported. During a rolling upgrade, a
   * newer entry would stop the older members.
   */
  public int sharedFormat() {
    return formats.shared();
  }

  /** Polls the members, then completes with the entry format that a new member must read. */
  CompletableFuture<Integer> requiredFormat() {
    return ask().thenApply(polled -> formats.possiblyUsed());
  }

  /**
   * Periodically polls peers for their entry format and membership. A removed node is not notified
   * if it is a listener or was offline.
   */
  public void tick() {
    boolean isLeader = local.leader().filter(config.nodeId()::equals).isPresent();
    if ((isLeader && !wasLeader) || (formatPoll.isDone() && formats.shared() < EntryCodec.FORMAT)) {
      askFormats();
    }
    formatsFile.save(formats.upgraded());
    wasLeader = isLeader;
    askNewClientAddresses();
    if (ticker.nanos() - askedNanos < watch.pollInterval().toNanos()) {
      return;
    }
    var unused = ask();
  }

  /** Asks each member once before the regular round, so that the first clients can fail over. */
  private void askNewClientAddresses() {
    if (config.clientPort().isPresent() && local.leader().isPresent()) {
      roster
          .links()
          .forEach(
              (member, link) -> {
                if (clientAddresses.putIfAbsent(member, Optional.empty()) == null) {
                  var unused =
                      link.fetchInfo(ANSWER_LIMIT)
                          .thenAccept(
                              answer -> clientAddresses.put(member, answer.clientAddress()));
                }
              });
    }
  }

  /**
   * Polls between the regular rounds, for a new leader or until all members read the newest format.
   */
  private void askFormats() {
    formatPoll =
        CompletableFuture.allOf(
            roster.links().values().stream()
                .map(link -> link.fetchInfo(ANSWER_LIMIT).thenAccept(this::remember))
                .toArray(CompletableFuture[]::new));
  }

  /**
   * Polls all peers now.
   *
   * @return completes after all responses or timeouts, and after any removal has been reported
   */
  public CompletableFuture<Void> ask() {
    return poll().thenAccept(answers -> {});
  }

  /** Like {@link #ask()}, but completes with the responses by member name. */
  CompletableFuture<Map<String, PeerInfo>> poll() {
    askedNanos = ticker.nanos();
    formats.forgetNonMembers();
    clientAddresses.keySet().retainAll(roster.others());
    watch.asked(roster.others());
    PeerQuestion question = new PeerQuestion(true, replacementLimit.ages());
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            roster.links().values().stream()
                .map(link -> ask(link, question, answers))
                .toArray(CompletableFuture[]::new))
        .thenApply(done -> answers);
  }

  private CompletableFuture<Void> ask(
      MemberLink link, PeerQuestion question, Map<String, PeerInfo> answers) {
    String member = link.member().id();
    return link.fetchInfo(question, ANSWER_LIMIT)
        .handle(
            (answer, failure) -> {
              if (failure == null) {
                answers.put(member, answer);
                hear(member, answer);
              } else {
                watch.unanswered(member, failure);
              }
              return null;
            });
  }

  private void remember(PeerInfo answer) {
    formats.record(answer);
    replacementLimit.merge(answer.replacements());
  }

  private void hear(String member, PeerInfo answer) {
    remember(answer);
    clientAddresses.put(member, answer.clientAddress());
    watch.answered(member, answer, directory.identity().groupId());
    boolean isOurs = answer.groupId().equals(Optional.of(directory.identity().groupId()));
    if (isOurs
        && roster.isMember()
        && answer.knowsWithout(directory.identity().peer(), members().getLogEntryIndex())) {
      listener.dismissed();
    }
  }

  /** Runs on its own thread, because the disk may stall. */
  private void note() {
    try {
      directory.identity().know(local.division()::getRaftConf);
    } catch (IOException e) {
      LOG.warn("node {} cannot save the member list", config.nodeId(), e);
    }
  }

  /** Whether neither the log nor the saved membership includes this node. */
  private boolean isOutside(RaftConfiguration members) {
    return members.getLogEntryIndex() < 0 && !directory.identity().isNamed();
  }

  private String notAMember() {
    return advice.aboutSelf(config.self(), predecessor());
  }

  public MemberWatch watch() {
    return watch;
  }

  /** Returns health warnings about other members, by name. */
  public Map<String, String> warnings() {
    return local.isBound() ? watch.warnings(local.lead(), local.lastIndex()) : Map.of();
  }

  /** Returns a warning if this member has too many unapplied entries. */
  public static Optional<String> warning(long entries) {
    return entries > MemberWatch.ENTRIES_BEHIND_MAX
        ? Optional.of("this member " + MemberWatch.behind(entries))
        : Optional.empty();
  }

  /** Returns why this node is not serving yet, with the remedy; empty once it is. */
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
    formatsFile.close();
  }
}
