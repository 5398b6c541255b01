package io.leasehold.store.member.ratis;

import io.leasehold.store.member.peers.LeaderView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The local Raft server, as far as a check of the leader's disk needs it. */
public interface FlushingServer {

  /** Returns the last log index, flushed or not; -1 if the log is empty. */
  long lastIndex();

  long flushedIndex();

  /** Empty unless this node is the leader. */
  Optional<LeaderView> lead();

  CompletableFuture<Boolean> transfer(String to, Duration limit);
}
