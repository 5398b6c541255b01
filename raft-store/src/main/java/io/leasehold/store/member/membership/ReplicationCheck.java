package io.leasehold.store.member.membership;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.peers.Roster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Checks that the leader replicates to every member. Ratis never replaces an appender that has
 * ended without an exception, so the leader steps down, and the next term starts with all
 * appenders. Confined to the node's timer.
 */
public final class ReplicationCheck {

  private static final QueuedLogger LOG = QueuedLogger.of(ReplicationCheck.class);

  /**
   * The number of consecutive checks with a missing appender before the leader steps down.
   * Appenders are briefly missing while they restart and while the membership changes.
   */
  static final int TICKS_MAX = 10;

  private static final Duration STEP_DOWN_LIMIT = Duration.ofSeconds(1);

  private final String node;
  private final Watchdog.Server server;
  private final Roster roster;
  private final Predicate<RaftPeerId> replicatesTo;
  private int failedTicks;

  public ReplicationCheck(
      String node, Watchdog.Server server, Roster roster, Predicate<RaftPeerId> replicatesTo) {
    this.node = node;
    this.server = server;
    this.roster = roster;
    this.replicatesTo = replicatesTo;
  }

  public void tick() {
    List<String> missing =
        server.leader().equals(Optional.of(node))
            ? roster.others().stream()
                .filter(name -> !replicatesTo.test(roster.peer(name)))
                .toList()
            : List.of();
    failedTicks = missing.isEmpty() ? 0 : failedTicks + 1;
    if (failedTicks == TICKS_MAX) {
      failedTicks = 0;
      LOG.warn(
          "node {} has stopped replicating to {} and steps down to restart replication",
          node,
          missing);
      var _ = server.stepDown(STEP_DOWN_LIMIT);
    }
  }
}
