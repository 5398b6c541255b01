package io.leasehold.store.member.patches;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;

/**
 * Reads a server's role without its monitor, which a stalled disk can hold. A leader that has seen
 * a newer term and has not stepped down yet fails an assertion in {@code LeaderStateImpl}.
 */
public final class RoleSnapshot {

  private RoleSnapshot() {}

  /** Returns the role, or a message with neither leader nor follower details during a step-down. */
  public static RoleInfoProto of(Supplier<RoleInfoProto> read) {
    try {
      return read.get();
    } catch (IllegalStateException failure) {
      if (String.valueOf(failure.getMessage()).startsWith("currentTerm")) {
        return RoleInfoProto.getDefaultInstance();
      }
      throw failure;
    }
  }
}
