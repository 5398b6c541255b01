package io.leasehold.store.ratis;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.folder.PeerIdentity;
import io.leasehold.store.members.Membership;
import io.leasehold.store.rocks.TableReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches state machine and membership events to the replica's components. Thread-safe. */
final class ReplicaEvents implements LeaseStateMachine.Listener, Membership.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaEvents.class);

  private final Supplier<ReplicaParts> parts;
  private final Consumer<String> stop;
  private final Object leaderLock = new Object();
  private Optional<String> toldLeader = Optional.empty();

  /**
   * @param parts available before the first event
   * @param stop stops the replica after a fatal error
   */
  ReplicaEvents(Supplier<ReplicaParts> parts, Consumer<String> stop) {
    this.parts = parts;
    this.stop = stop;
  }

  private ReplicaParts parts() {
    return parts.get();
  }

  /** Publishes the leader if it has changed. */
  void tellLeader(Optional<String> leader) {
    synchronized (leaderLock) {
      if (toldLeader.equals(leader)) {
        return;
      }
      toldLeader = leader;
      parts().timer.execute(() -> parts().leaderWatch.leaderChanged(leader));
    }
    parts().proposer.leaderChanged(leader);
    LOG.info(
        "node {}: {}",
        parts().config.nodeId(),
        leader.map(id -> id + " leads").orElse("no leader is known"));
    parts().watchers.leaderChanged(leader);
  }

  @Override
  public void membersChanged() {
    parts().timer.execute(() -> parts().leaderWatch.leaderChanged(parts().report.leader()));
  }

  @Override
  public void dismissed() {
    parts().stateMachine.fatalErrors().dismissed();
  }

  @Override
  public void failed(Exception cause) {
    parts().stateMachine.fatalErrors().fail("this node cannot join its Raft group", cause);
  }

  @Override
  public void begins(RaftServer server, RaftGroupId group) throws IOException {
    parts().local.bind(server, group);
    parts().membership.follow();
  }

  @Override
  public void opened() {
    parts().tableOpened();
  }

  @Override
  public void read(int bytes) {
    parts().snapshotSchedule.applied(bytes);
  }

  @Override
  public void applied(long index, EntryOutcome outcome) {
    parts().expiry.applied(outcome.changes());
    parts().expiryLog.applied(index, outcome.events());
    parts().watchers.applied(index, outcome.events());
    parts().reads.applied(index);
    if (parts().appenders.hasFollowers()) {
      switch (CommitUrgency.of(outcome, parts().config.nodeId())) {
        case NOW ->
            parts()
                .appenders
                .tellCommit(
                    index,
                    peer ->
                        CommitUrgency.concerns(outcome, PeerIdentity.nameOf(peer), this::isMember));
        case SOON -> parts().appenders.tellCommitSoon(index);
        case NONE -> {}
      }
    }
  }

  private boolean isMember(String node) {
    return node.equals(parts().config.nodeId()) || parts().roster.others().contains(node);
  }

  @Override
  public void replaced(long index) {
    parts().snapshotSchedule.installed();
    parts().watchers.replaced(index);
    parts().reads.applied(index);
  }

  @Override
  public void passed(long index) {
    parts().reads.applied(index);
  }

  @Override
  public void leads() {
    try (TableReader view = parts().stateMachine.reader()) {
      parts().expiry.lead(view);
    }
    tellLeader(Optional.of(parts().config.nodeId()));
    parts().timer.execute(this::commitTokenFloor);
  }

  /** Only restored members know the token floor, so it must be in the log before others join. */
  private void commitTokenFloor() {
    if (parts().directory.identity().origin().tokenFloor()
        > parts().stateMachine.appliedState().lastToken()) {
      var unused =
          parts().proposer.proposeHere(Batch.ofStore(List.of())); // The next leader retries.
    }
  }

  @Override
  public void follows() {
    parts().expiry.follow();
  }

  /** This node announces its own leadership only once it is ready, in {@link #leads}. */
  @Override
  public void leaderChanged(Optional<String> leader) {
    if (!leader.equals(Optional.of(parts().config.nodeId()))) {
      tellLeader(leader);
    }
  }

  @Override
  public void failed(String why) {
    stop.accept(why);
  }
}
