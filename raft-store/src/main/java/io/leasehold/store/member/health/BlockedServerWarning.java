package io.leasehold.store.member.health;

import io.leasehold.store.logging.QueuedLogger;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Warns while the Raft server stays blocked. It does not stop the member, because all members may
 * share the cause, such as a stalled log collector. The node's timer calls {@link #tick}.
 */
public final class BlockedServerWarning {

  /** Unlike a timeout, a count is unaffected by a pause of the process. */
  static final int TICKS = 5;

  private static final QueuedLogger LOG = QueuedLogger.of(BlockedServerWarning.class);

  private static final String WARNING =
      "this member's Raft server is blocked and cannot append to its log; check its disk and its console, and if both work, take a thread dump and restart the process";

  private final String node;
  private final BooleanSupplier blocked;
  private final LongSupplier flushedIndex;
  private long flushed;
  private volatile int blockedTicks;

  public BlockedServerWarning(String node, BooleanSupplier blocked, LongSupplier flushedIndex) {
    this.node = node;
    this.blocked = blocked;
    this.flushedIndex = flushedIndex;
  }

  public void tick() {
    int before = blockedTicks;
    long flushedBefore = flushed;
    flushed = flushedIndex.getAsLong();
    // A log that advances is only contended.
    int now = flushed == flushedBefore && blocked.getAsBoolean() ? Math.min(TICKS, before + 1) : 0;
    blockedTicks = now;
    if (before < TICKS && now == TICKS) {
      LOG.warn("node {}: {}", node, WARNING);
    } else if (before == TICKS && now == 0) {
      LOG.info("the Raft server of node {} is no longer blocked", node);
    }
  }

  /** Skips a check during the warning, when the server can neither step down nor lead. */
  public Runnable unlessBlocked(Runnable check) {
    return () -> {
      if (blockedTicks < TICKS) {
        check.run();
      }
    };
  }

  /** Thread-safe. */
  public Optional<String> warning() {
    return blockedTicks == TICKS ? Optional.of(WARNING) : Optional.empty();
  }
}
