package io.leasehold.store.member.peers;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;

/** Descriptions of nodes, with defaults for the parts that a test does not examine. */
public final class PeerInfos {

  public static final ReplicaCondition CAUGHT_UP = condition(Long.MAX_VALUE, Optional.empty());
  public static final PeerInfo.Run RUN = new PeerInfo.Run(1, Duration.ZERO, -1, WorkState.IDLE);

  private PeerInfos() {}

  public static PeerInfo of(
      RaftPeerId peer, boolean listener, long changedAt, Optional<RaftGroup> group) {
    return new PeerInfo(
        peer,
        listener,
        changedAt,
        group,
        Optional.empty(),
        true,
        false,
        Map.of(),
        "",
        CAUGHT_UP,
        Map.of(),
        RUN);
  }

  public static PeerInfo proposing(PeerInfo node, String proposal) {
    return new PeerInfo(
        node.peer(),
        node.listener(),
        node.changedAt(),
        node.group(),
        node.clientAddress(),
        node.mayBootstrap(),
        node.newcomer(),
        node.replacements(),
        proposal,
        node.condition(),
        node.connected(),
        node.run());
  }

  public static ReplicaCondition condition(long appliedIndex, Optional<String> problem) {
    return new ReplicaCondition(
        appliedIndex, problem, Optional.empty(), Duration.ZERO, false, false, Optional.empty());
  }
}
