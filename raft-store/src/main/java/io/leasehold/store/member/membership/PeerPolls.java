package io.leasehold.store.member.membership;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.MemberLocator;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerNetwork;
import io.leasehold.store.member.peers.PeerQuestion;
import io.leasehold.store.member.peers.PlannedStops;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.protocol.RoundTrips;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Polls the other members for their {@link PeerInfo}, and distributes the responses. Thread-safe.
 *
 * <p>{@link MemberWatch} has the intervals and thresholds. The gauge of the failure tolerance
 * derives from these polls, so it can be too high for about 6 s after a host has vanished, and for
 * about 10 s after a replica gets stuck. It can be 0 for a member's first 5 s.
 */
public final class PeerPolls implements PeerNetwork.Polls {

  private final StoreConfig config;
  private final ServerView local;
  private final Roster roster;
  private final Routes routes;
  private final PeerTimers timers;
  private final MemberWatch watch;
  private final MemberLocator locator;
  private final ReplacementLimit replacementLimit;
  private final PlannedStops stops;
  private final LostData lostData;
  private final Supplier<PeerInfo> self;
  private final Runnable dismissed;
  private final Ticker ticker;
  private final Map<String, Optional<String>> clientAddresses = new ConcurrentHashMap<>();
  private volatile long askedNanos;
  private volatile boolean wasLeader;

  /**
   * @param dismissed runs if a peer knows that this node was removed
   */
  public PeerPolls(
      StoreConfig config,
      ServerView local,
      Roster roster,
      Routes routes,
      PeerTimers timers,
      MemberWatch watch,
      MemberLocator locator,
      ReplacementLimit replacementLimit,
      PlannedStops stops,
      LostData lostData,
      Supplier<PeerInfo> self,
      Runnable dismissed,
      Ticker ticker) {
    this.config = config;
    this.local = local;
    this.roster = roster;
    this.routes = routes;
    this.timers = timers;
    this.watch = watch;
    this.locator = locator;
    this.replacementLimit = replacementLimit;
    this.stops = stops;
    this.lostData = lostData;

    this.self = self;
    this.dismissed = dismissed;
    this.ticker = ticker;
    this.askedNanos = ticker.nanos();
  }

  /** Returns the address of another member's client port, as last reported. */
  public Optional<String> clientAddress(String member) {
    return clientAddresses.getOrDefault(member, Optional.empty());
  }

  /** Restarts the interval until the next regular poll. */
  public void postpone() {
    askedNanos = ticker.nanos();
  }

  /**
   * Periodically polls peers for their membership. A removed node is not notified if it is a
   * listener or was offline.
   */
  public void tick() {
    boolean isLeader = local.leader().filter(config.nodeId()::equals).isPresent();
    if (isLeader && !wasLeader) {
      // A new leader needs the members' recent replacements and stops before the regular round.
      for (MemberLink link : roster.links().values()) {
        var _ = link.fetchInfo(timers.response()).thenAccept(this::remember);
      }
    }
    wasLeader = isLeader;
    askNewClientAddresses();
    if (ticker.nanos() - askedNanos < watch.pollInterval().toNanos()) {
      return;
    }
    var _ = ask();
  }

  /**
   * Asks each member once for its client address, ahead of the regular poll, so that the first
   * clients can fail over.
   */
  private void askNewClientAddresses() {
    if (config.clientPort().isPresent() && local.leader().isPresent()) {
      roster
          .links()
          .forEach((member, link) -> {
            if (clientAddresses.putIfAbsent(member, Optional.empty()) == null) {
              var _ =
                  link.fetchInfo(timers.response())
                      .thenAccept(answer -> clientAddresses.put(member, answer.clientAddress()));
            }
          });
    }
  }

  /**
   * Polls all peers now.
   *
   * @return completes after all responses or timeouts, and after any removal has been reported
   */
  public CompletableFuture<Void> ask() {
    return poll().thenAccept(_ -> {});
  }

  /** Like {@link #ask()}, but completes with the conditions of the healthy members, by name. */
  public CompletableFuture<Map<String, ReplicaCondition>> askConditions() {
    return poll()
        .thenApply(answers -> {
          Map<String, ReplicaCondition> conditions = new HashMap<>();
          answers.forEach((member, answer) -> conditions.put(member, answer.condition()));
          conditions.keySet().removeIf(member -> !watch.isHealthy(member));
          return conditions;
        });
  }

  /** Polls one member, and completes with its wait for the leader, if it reports one. */
  public CompletableFuture<Optional<LeaderWait>> askWait(String member) {
    return roster
        .link(member)
        .map(link -> poll(link, timers.response()))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
        .thenApply(answer ->
            answer
                .filter(info -> info.peer().equals(roster.peer(member)))
                .filter(info -> info.groupId().equals(self.get().groupId()))
                .flatMap(info -> info.condition().leaderWait()));
  }

  /** Like {@link #ask()}, but completes with the responses by member name. */
  public CompletableFuture<Map<String, PeerInfo>> poll() {
    askedNanos = ticker.nanos();

    clientAddresses.keySet().retainAll(roster.others());
    watch.asked(roster.others());
    locator.retain(roster.others());
    lostData.retain(roster.others());
    stops.retain(roster.others().stream().map(roster::peer).toList());
    PeerQuestion question = question();
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            roster.links().values().stream()
                .map(link -> poll(link, question, timers.response(), answers))
                .toArray(CompletableFuture[]::new))
        .thenApply(_ -> answers);
  }

  /** Polls one member between the regular rounds, and completes with its response, if any. */
  @Override
  public CompletableFuture<Optional<PeerInfo>> poll(MemberLink link, Duration limit) {
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    return poll(link, question(), limit, answers)
        .handle((_, _) -> Optional.ofNullable(answers.get(link.member().id())));
  }

  /**
   * Polls the other voters over new connections, as an election may need them. An established
   * connection outlives the trust in its certificate.
   *
   * @return the voters that responded
   */
  public CompletableFuture<Set<String>> connectToVoters() {
    watch.asked(roster.others());
    PeerQuestion question = question();
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    List<MemberLink> links =
        roster.configuredOthers().stream()
            .filter(ConfiguredMember::votes)
            .map(voter -> roster.connect(voter.member()))
            .toList();
    return CompletableFuture.allOf(
            links.stream()
                .map(link -> poll(link, question, RoundTrips.CONNECT_LIMIT, answers))
                .toArray(CompletableFuture[]::new))
        .handle((_, _) -> {
          links.forEach(MemberLink::disconnect);
          return answers.keySet();
        });
  }

  private CompletableFuture<Void> poll(
      MemberLink link, PeerQuestion question, Duration limit, Map<String, PeerInfo> answers) {
    String member = link.member().id();
    long sentNanos = ticker.nanos();
    return link.fetchInfo(question, limit)
        .handle((answer, failure) -> {
          if (failure == null) {
            answers.put(member, answer);
            hear(member, answer);
          } else {
            watch.unanswered(member, failure);
            lostData.unanswered(member);
          }
          if (failure == null && answer.peer().equals(roster.peer(member))) {
            locator.reached(member);
            routes.sighted(link.member(), answer, sentNanos);
          } else {
            roster.configured(member).ifPresent(locator::missed);
          }
          return null;
        });
  }

  public void remember(PeerInfo answer) {

    stops.heard(answer);
    lostData.answered(answer);
    replacementLimit.merge(answer.replacements());
  }

  private void hear(String member, PeerInfo answer) {
    remember(answer);
    clientAddresses.put(member, answer.clientAddress());
    PeerInfo own = self.get();
    own.groupId().ifPresent(group -> watch.answered(member, answer, group));
    if (answer.groupId().equals(own.groupId())) {
      recordAddresses(answer);
      answer.connected().forEach((to, ip) -> routes.hint(member, to, ip));
      if (own.isFormerMemberFor(answer)) {
        dismissed.run();
      }
    }
  }

  /** Records the addresses that a peer uses, if it is a member. */
  public void recordAddresses(PeerInfo peer) {
    String name = PeerIdentity.nameOf(peer.peer());
    if (roster.configured(name).isPresent()) {
      peer.group().ifPresent(group -> locator.reported(name, group));
    }
  }

  /** Returns a request that also describes this node. */
  @Override
  public PeerQuestion question() {
    return new PeerQuestion(replacementLimit.ages(), Optional.of(self.get()), false);
  }

  /**
   * Tells the other members that this node is shutting down gracefully.
   *
   * @return completes after all responses or timeouts, and never fails
   */
  public CompletableFuture<Void> announceStop(Duration limit) {
    PeerQuestion question =
        new PeerQuestion(replacementLimit.ages(), Optional.of(self.get()), true);
    return CompletableFuture.allOf(
            roster.links().values().stream()
                .map(link -> link.fetchInfo(question, limit))
                .toArray(CompletableFuture[]::new))
        .exceptionally(_ -> null);
  }
}
