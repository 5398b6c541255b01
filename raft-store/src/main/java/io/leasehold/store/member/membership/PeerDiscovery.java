package io.leasehold.store.member.membership;

import io.leasehold.store.config.BootstrapSetting;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.connections.MemberFailures;
import io.leasehold.store.member.peers.Callers;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerQuestion;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.backup.HolderWait;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.util.function.CheckedRunnable;

/** Polls the configured members until {@link ClusterBootstrap} selects a group. Thread-safe. */
final class PeerDiscovery implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(PeerDiscovery.class);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /**
   * How long a node waits for calls from an existing cluster before it bootstraps alone. Members
   * retry an unresponsive peer several times within this time.
   */
  private static final Duration LISTEN = Duration.ofSeconds(2);

  /**
   * Replaces {@link #LISTEN} once a connection has arrived. Allows for a slow handshake, and for
   * the members' next regular poll.
   */
  private static final Duration LISTEN_AFTER_CONNECTION = Duration.ofSeconds(7);

  /**
   * How many rounds a peer may take to respond before it counts as absent. A cold JVM's first
   * handshake can outlast {@link #ANSWER_LIMIT}.
   */
  private static final int PATIENT_ROUNDS = 10;

  private final StoreConfig config;
  private final NodeIdentity identity;
  private final HolderWait holderWait;
  private final InstantSource wallClock;
  private final boolean restored;
  private final boolean listens;
  private final boolean restarted;
  private final Callers callers;
  private final Roster roster;
  private final Timer timer;
  private final CompletableFuture<Void> listened = new CompletableFuture<>();

  /** Why members that seem to be running do not respond, by name. */
  private final Map<String, String> obstacles = new ConcurrentSkipListMap<>();

  private final AtomicInteger rounds = new AtomicInteger();

  private volatile String waitsFor;
  private volatile boolean waitsForPeers;
  private volatile boolean closed;

  /** Receives the result once. */
  interface Found {

    /**
     * Enters the group.
     *
     * @param founds whether this node is an initial member
     */
    void enter(RaftGroup group, boolean founds) throws IOException;

    /** Returns a request that describes this node. */
    PeerQuestion question();

    /** Receives each response of the last round, before {@link #enter}. */
    void answered(PeerInfo answer);

    /** Called if the group cannot be saved or entered. */
    void failed(Exception cause);
  }

  PeerDiscovery(
      StoreConfig config,
      NodeIdentity identity,
      HolderWait holderWait,
      Callers callers,
      Roster roster,
      Timer timer,
      InstantSource wallClock) {
    this.config = config;
    this.identity = identity;
    this.holderWait = holderWait;
    this.wallClock = wallClock;
    this.restored = !identity.origin().backup().isEmpty();
    this.listens = !config.ephemeralPort();
    this.restarted = identity.proposed().isPresent();
    this.callers = callers;
    this.roster = roster;
    this.timer = timer;
    this.waitsFor =
        "contacting the other members %s to discover the cluster".formatted(roster.others());
  }

  /** Returns why there is no group yet. */
  String waitsFor() {
    return waitsFor;
  }

  /**
   * Whether nothing but other members keeps this node from serving. False without permission to
   * bootstrap, and until they have been asked, because their cluster may not accept this node.
   */
  boolean waitsForPeers() {
    return waitsForPeers;
  }

  boolean mayBootstrap() {
    return permission().isGiven();
  }

  /** Reads the clock at each call, because a permission can end while the node waits. */
  private ClusterBootstrap.Permission permission() {
    Instant now = wallClock.instant();
    // A restore or recovery explicitly requests a new cluster, so it needs no setting.
    return new ClusterBootstrap.Permission(
        restored ? Optional.empty() : config.bootstrapRefusal(now), BootstrapSetting.today(now));
  }

  /**
   * Starts discovery. A new single-node cluster has its group when this returns. Its node first
   * waits for calls, because it may have lost its data after the cluster grew.
   */
  void start(Found found) throws IOException {
    if (roster.others().isEmpty() && !config.listener()) {
      if (mayBootstrap() && listens) {
        listen(Duration.ZERO);
        listened.join();
      }
      if (!closed && next(Map.of()) instanceof ClusterBootstrap.Enter enter) {
        enter(enter, found);
        return;
      }
    }
    ask(found);
  }

  /**
   * Waits for a call from an existing cluster. Counts rounds instead of reading the clock, so that
   * a local pause does not end the wait.
   */
  private void listen(Duration waited) {
    Duration limit = callers.hasConnected() ? LISTEN_AFTER_CONNECTION : LISTEN;
    if (waited.compareTo(limit) >= 0
        || callers.latest().isPresent()
        || callers.expectedBy().isPresent()) {
      listened.complete(null);
    } else {
      var _ = timer.schedule(PAUSE, () -> listen(waited.plus(PAUSE)));
    }
  }

  private ClusterBootstrap.Step next(Map<String, PeerInfo> answers) {
    var self =
        new ClusterBootstrap.Self(
            identity.peer(),
            permission(),
            identity.proposed(),
            restarted,
            callers.latest(),
            callers.expectedBy());
    ClusterBootstrap.Step step = ClusterBootstrap.next(self, config.members(), answers);
    if (callers.hasOutdated()
        && callers.latest().isEmpty()
        && answers.values().stream().allMatch(answer -> answer.group().isEmpty())) {
      return ClusterBootstrap.OUTDATED_CALLER;
    }
    boolean founds =
        step instanceof ClusterBootstrap.Propose
            || (step instanceof ClusterBootstrap.Enter enter && enter.founds());
    Optional<String> oldHolders = holderWait.reason();
    // A saved proposal shows that the wait ended in an earlier run.
    if (founds && !restarted && oldHolders.isPresent()) {
      return ClusterBootstrap.Wait.forPeers(oldHolders.get());
    }
    return config.listener() && founds
        ? ClusterBootstrap.Wait.forPeers(
            "a listener cannot bootstrap a cluster: start the voters first")
        : step;
  }

  private void enter(ClusterBootstrap.Enter step, Found found) throws IOException {
    callers.latest().ifPresent(found::answered);
    found.enter(step.group(), step.founds());
  }

  private void ask(Found found) {
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    Set<String> undecided = ConcurrentHashMap.newKeySet();
    PeerQuestion question = found.question();
    CompletableFuture<?>[] questions =
        roster.links().values().stream()
            .map(link ->
                link.fetchInfo(question, ANSWER_LIMIT)
                    .thenAccept(answer -> answers.put(link.member().id(), answer))
                    .exceptionally(failure -> {
                      LOG.debug("Peer info request to {} failed", link.member().id(), failure);
                      noteObstacle(link.member().id(), failure);
                      if (!MemberFailures.isDown(failure)) {
                        undecided.add(link.member().id());
                      }
                      return null;
                    }))
            .toArray(CompletableFuture[]::new);
    var _ =
        CompletableFuture.allOf(questions)
            .thenRun(() -> decide(Map.copyOf(answers), undecided.isEmpty(), found))
            .exceptionally(failure -> {
              LOG.error("node {} cannot determine its Raft group", config.nodeId(), failure);
              again(found);
              return null;
            });
  }

  /** Keeps the first explanation, because each change is logged. */
  private void noteObstacle(String member, Throwable failure) {
    if (MemberFailures.isDown(failure)) {
      obstacles.remove(member);
    } else {
      MemberFailures.explain(failure).ifPresent(why -> obstacles.putIfAbsent(member, why));
    }
  }

  /**
   * @param conclusive whether each peer has either responded or is known to be down
   */
  private void decide(Map<String, PeerInfo> answers, boolean conclusive, Found found) {
    obstacles.keySet().removeAll(answers.keySet());
    if (closed) {
      return;
    }
    ClusterBootstrap.Step step = next(answers);
    switch (step) {
      case ClusterBootstrap.Enter enter -> {
        waitsForPeers = enter.founds();
        answers.values().forEach(found::answered);
        write(() -> enter(enter, found), found);
      }
      case ClusterBootstrap.Propose propose -> {
        write(
            () -> {
              identity.propose(propose.group());
              ask(found);
            },
            found);
      }
      case ClusterBootstrap.Wait wait -> {
        boolean hasAsked =
            rounds.updateAndGet(n -> conclusive ? PATIENT_ROUNDS : Math.min(n + 1, PATIENT_ROUNDS))
                == PATIENT_ROUNDS;
        waitsForPeers = hasAsked && !wait.isRejected();
        report(wait);
        again(found);
      }
    }
  }

  private void report(ClusterBootstrap.Wait wait) {
    StringBuilder why = new StringBuilder(wait.why());
    obstacles.forEach((member, obstacle) -> why.append("; %s: %s".formatted(member, obstacle)));
    if (waitsFor.contentEquals(why)) {
      return;
    }
    waitsFor = why.toString();
    if (permission().withoutData().equals(Optional.of(wait))) {
      LOG.warn("node {} is waiting: {}", config.nodeId(), waitsFor);
    } else if (!wait.equals(ClusterBootstrap.UNCONFIRMED)) {
      LOG.info("node {} is waiting: {}", config.nodeId(), waitsFor);
    }
  }

  private void again(Found found) {
    if (!closed) {
      var _ = timer.schedule(PAUSE, () -> ask(found));
    }
  }

  /** Uses its own thread, because the disk must not block a network thread. */
  private void write(CheckedRunnable<IOException> step, Found found) {
    new BackgroundTasks("leasehold-" + config.nodeId() + "-enter", timer)
        .execute(() -> run(step, found));
  }

  private void run(CheckedRunnable<IOException> step, Found found) {
    try {
      if (!closed) {
        step.run();
      }
    } catch (IOException | RuntimeException e) {
      found.failed(e);
    } catch (Error e) {
      found.failed(new IllegalStateException(e));
    }
  }

  @Override
  public void close() {
    closed = true;
    listened.complete(null);
  }
}
