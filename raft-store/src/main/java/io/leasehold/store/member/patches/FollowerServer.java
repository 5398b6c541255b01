package io.leasehold.store.member.patches;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/** The local Raft server, as the recipient of a leader's requests. */
public interface FollowerServer {

  /** Whether the server has a group; until then it accepts nothing. */
  boolean isBound();

  /** Returns the monitor under which roles change and votes are cast. */
  Object lock();

  /** Whether it has neither failed nor been closed. */
  boolean isAlive();

  /** Whether a request of this term would be rejected or leave the role and term unchanged. */
  boolean isSettledFor(long leaderTerm);

  /**
   * Processes a request; completes when it is flushed or has failed. A request with entries needs
   * the {@link #lock}.
   */
  CompletableFuture<?> append(AppendEntriesRequestProto request);

  /** Waits for success or a failure that Ratis will report; false if stopped or interrupted. */
  default boolean await(CompletableFuture<?> done) {
    while (isAlive()) {
      try {
        done.get(100, TimeUnit.MILLISECONDS);
        return true;
      } catch (ExecutionException _) {
        return true;
      } catch (TimeoutException _) {
        // The disk may be stalled, or the server closing.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return false;
  }
}
