package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.raft.RaftLeases;
import java.time.Duration;

/**
 * Periodically records the digest of this node's replica, for the checker to compare. Two replicas
 * are rarely sampled at the same index under load, but often once the load ends. Confined to a
 * thread that may block on disk I/O.
 */
final class ReplicaWatch {

  /**
   * The minimum time between the starts of two digests, as a multiple of the first one's duration.
   * {@link #REST_NANOS_MAX} caps that time. A digest reads the whole table, and must not starve the
   * workload of CPU time.
   */
  private static final int REST_PER_DIGEST_TIME = 10;

  private static final long REST_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  private final String node;
  private final int run;
  private final RaftLeases leases;
  private final Recorder recorder;
  private long nextPoll;

  ReplicaWatch(String node, int run, RaftLeases leases, Recorder recorder) {
    this.node = node;
    this.run = run;
    this.leases = leases;
    this.recorder = recorder;
    this.nextPoll = recorder.now();
  }

  /**
   * Records a digest if one is due. Records nothing if the node is not yet a member, or if its
   * replica is unreadable, as it is while being replaced.
   */
  void poll() {
    if (leases.status().waitsFor().isPresent()) {
      return; // The replica is not ready, for example before it has joined.
    }
    long before = recorder.now();
    if (before - nextPoll < 0) {
      return;
    }
    var _ =
        RaftLeases.internalsOf(leases)
            .administer(store -> store.digestAt(0))
            .thenAccept(digest ->
                recorder.write(
                    new Digest(
                        recorder.now(),
                        before,
                        node,
                        run,
                        digest.index(),
                        digest.leaseTimeNanos(),
                        digest.lastToken(),
                        digest.sha256())))
            .handle((_, _) -> true)
            .toCompletableFuture()
            .join();
    nextPoll = before + Math.min(REST_NANOS_MAX, REST_PER_DIGEST_TIME * (recorder.now() - before));
  }
}
