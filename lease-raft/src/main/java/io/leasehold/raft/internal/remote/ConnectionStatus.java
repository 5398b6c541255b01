package io.leasehold.raft.internal.remote;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import java.util.Optional;

/**
 * A client's local view of its connection.
 *
 * @param responsive whether there is a member, and it has not left a ping unanswered
 * @param problem why batches cannot be committed, if known
 */
public record ConnectionStatus(
    Optional<String> member,
    Optional<Address> address,
    Optional<String> leader,
    boolean responsive,
    Optional<String> problem) {

  static ConnectionStatus disconnected(String problem) {
    return new ConnectionStatus(
        Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.of(problem));
  }

  static ConnectionStatus of(MemberStream stream) {
    return new ConnectionStatus(
        Optional.of(stream.member()),
        Optional.of(stream.address()),
        leaderIn(stream.topology()),
        stream.isResponsive(),
        problemOf(stream)
            .map(problem ->
                "member "
                    + Quoted.line(stream.member())
                    + " at "
                    + stream.address()
                    + " "
                    + problem));
  }

  static Optional<String> leaderIn(Topology topology) {
    return Optional.of(topology.getLeader()).filter(id -> !id.isEmpty());
  }

  private static Optional<String> problemOf(MemberStream stream) {
    if (!stream.isResponsive()) {
      return Optional.of(
          "does not respond, and no other has been reached; check the network and the members");
    }
    if (stream.isReady()) {
      return Optional.empty();
    }
    String reason = stream.topology().getNotReady();
    return Optional.of(
        reason.isEmpty()
            ? "knows no leader; check that a majority of the members is running and reachable"
            : "is not ready: " + Quoted.line(reason));
  }
}
