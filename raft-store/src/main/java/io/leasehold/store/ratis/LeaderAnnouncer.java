package io.leasehold.store.ratis;

import io.leasehold.store.workaround.LeaderWatch;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes changes of the leader to the replica's components and the log. Thread-safe. */
final class LeaderAnnouncer {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderAnnouncer.class);

  private final String node;
  private final NodeTimer timer;
  private final LeaderWatch leaderWatch;
  private final Proposer proposer;
  private final WatchHub watchers;
  private final Object lock = new Object();
  private Optional<String> announced = Optional.empty();

  LeaderAnnouncer(
      String node, NodeTimer timer, LeaderWatch leaderWatch, Proposer proposer, WatchHub watchers) {
    this.node = node;
    this.timer = timer;
    this.leaderWatch = leaderWatch;
    this.proposer = proposer;
    this.watchers = watchers;
  }

  /** Publishes the leader if it has changed. */
  void announce(Optional<String> leader) {
    synchronized (lock) {
      if (announced.equals(leader)) {
        return;
      }
      announced = leader;
      timer.execute(() -> leaderWatch.leaderChanged(leader));
    }
    proposer.leaderChanged(leader);
    LOG.info("node {}: {}", node, leader.map(id -> id + " leads").orElse("no leader is known"));
    watchers.leaderChanged(leader);
  }
}
