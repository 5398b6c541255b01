package io.leasehold.store.member.ratis;

import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;

/**
 * Classifies a request that Ratis rejected.
 *
 * @param sentence the error message
 * @param beforeLog whether the request was certainly not appended
 */
record Refusal(String sentence, boolean beforeLog) {

  static Refusal of(Throwable cause) {
    return switch (cause) {
      // A deposed leader also reports this for requests that it has appended.
      case NotLeaderException _ ->
          new Refusal("the contacted member is not the leader: try again", false);
      case LeaderNotReadyException _, LeaderSteppingDownException _, ServerNotReadyException _ ->
          new Refusal("leadership is changing: try again shortly", true);
      case GroupMismatchException _ ->
          new Refusal(
              "the contacted member belongs to another cluster: check names and addresses", true);
      // Comes from startTransaction; applied batches always return a reply.
      case StateMachineException _ ->
          new Refusal("the leader rejected the batch: " + reason(cause), true);
      default -> new Refusal("the request failed: " + cause.getMessage(), false);
    };
  }

  /** Whether only a member that considers itself the leader rejects a request for this cause. */
  static boolean isFromLeader(Throwable cause) {
    return cause instanceof LeaderNotReadyException
        || cause instanceof LeaderSteppingDownException
        || cause instanceof ResourceUnavailableException
        || cause instanceof StateMachineException;
  }

  private static String reason(Throwable cause) {
    Throwable inner = cause.getCause() == null ? cause : cause.getCause();
    return String.valueOf(inner.getMessage());
  }
}
