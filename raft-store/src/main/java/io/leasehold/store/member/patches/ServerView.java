package io.leasehold.store.member.patches;

import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** The state of the local Raft server, as the workarounds need it. */
public interface ServerView {

  /** Whether the server has a group; {@link #division} throws until then. */
  boolean isBound();

  /** Whether the server has neither failed nor been closed. */
  boolean isAlive();

  RaftServer.Division division();

  long term();

  Optional<String> leader();

  long entriesToApply();

  /**
   * Returns the last log entry; null if the log is empty or closed. Stale while the log is locked.
   */
  @Nullable TermIndex lastEntry();
}
