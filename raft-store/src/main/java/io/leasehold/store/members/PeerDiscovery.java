package io.leasehold.store.members;

import io.leasehold.concurrent.Threads;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.guard.MemberFailures;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the configured members until {@link ClusterBootstrap} selects a group. Thread-safe. */
final class PeerDiscovery implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PeerDiscovery.class);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final StoreConfig config;
  private final RaftPeerId self;
  private final boolean mayBootstrap;
  private final Roster roster;
  private final Timer timer;

  /** Why members that seem to be running do not respond, by name. */
  private final Map<String, String> obstacles = new ConcurrentSkipListMap<>();

  private volatile String waitsFor;
  private volatile boolean closed;

  /** Receives the result once. */
  interface Found {

    /**
     * Enters the group.
     *
     * @param founds whether this node is an initial member
     */
    void enter(RaftGroup group, boolean founds) throws IOException;

    /** Receives each response of the last round, before {@link #enter}. */
    void answered(PeerInfo answer);

    /** Called if {@link #enter} fails. */
    void failed(Exception cause);
  }

  PeerDiscovery(
      StoreConfig config, RaftPeerId self, boolean mayBootstrap, Roster roster, Timer timer) {
    this.config = config;
    this.self = self;
    this.mayBootstrap = mayBootstrap;
    this.roster = roster;
    this.timer = timer;
    this.waitsFor =
        "contacting the other members %s to discover the cluster".formatted(roster.others());
  }

  /** Returns why there is no group yet. */
  String waitsFor() {
    return waitsFor;
  }

  /** Starts discovery. A single-node cluster has its group when this returns. */
  void start(Found found) throws IOException {
    if (roster.others().isEmpty() && !config.listener()) {
      ClusterBootstrap.Step step =
          ClusterBootstrap.next(self, mayBootstrap, config.members(), Map.of());
      if (step instanceof ClusterBootstrap.Enter enter) {
        found.enter(enter.group(), enter.founds());
      } else if (step instanceof ClusterBootstrap.Wait wait) {
        report(wait);
      }
    } else {
      ask(found);
    }
  }

  private void ask(Found found) {
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    CompletableFuture<?>[] questions =
        roster.links().values().stream()
            .map(
                link ->
                    link.fetchInfo(ANSWER_LIMIT)
                        .thenAccept(answer -> answers.put(link.member().id(), answer))
                        .exceptionally(
                            failure -> {
                              LOG.debug(
                                  "Peer info request to {} failed", link.member().id(), failure);
                              noteObstacle(link.member().id(), failure);
                              return null;
                            }))
            .toArray(CompletableFuture[]::new);
    var unused =
        CompletableFuture.allOf(questions)
            .thenRun(() -> decide(Map.copyOf(answers), found))
            .exceptionally(
                failure -> {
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

  private void decide(Map<String, PeerInfo> answers, Found found) {
    obstacles.keySet().removeAll(answers.keySet());
    if (closed) {
      return;
    }
    ClusterBootstrap.Step step =
        ClusterBootstrap.next(self, mayBootstrap, config.members(), answers);
    if (config.listener() && step instanceof ClusterBootstrap.Enter enter && enter.founds()) {
      step =
          new ClusterBootstrap.Wait(
              "a listener cannot bootstrap a cluster: start the voters first");
    }
    if (step instanceof ClusterBootstrap.Enter enter) {
      answers.values().forEach(found::answered);
      // Entering writes to disk, which must not block this network thread.
      Threads.named("leasehold-" + config.nodeId() + "-enter", () -> enter(enter, found)).start();
    } else if (step instanceof ClusterBootstrap.Wait wait) {
      report(wait);
      again(found);
    }
  }

  private void report(ClusterBootstrap.Wait wait) {
    StringBuilder why = new StringBuilder(wait.why());
    obstacles.forEach((member, obstacle) -> why.append("; %s: %s".formatted(member, obstacle)));
    if (waitsFor.contentEquals(why)) {
      return;
    }
    waitsFor = why.toString();
    if (wait.equals(ClusterBootstrap.NO_BOOTSTRAP)) {
      LOG.warn("node {} is waiting: {}", config.nodeId(), waitsFor);
    } else {
      LOG.info("node {} is waiting: {}", config.nodeId(), waitsFor);
    }
  }

  private void again(Found found) {
    if (!closed) {
      var unused = timer.schedule(PAUSE, () -> ask(found));
    }
  }

  private static void enter(ClusterBootstrap.Enter step, Found found) {
    try {
      found.enter(step.group(), step.founds());
    } catch (IOException | RuntimeException e) {
      found.failed(e);
    } catch (Error e) {
      found.failed(new IllegalStateException(e));
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
