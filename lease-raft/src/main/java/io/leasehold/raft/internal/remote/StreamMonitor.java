package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.codec.proto.ClientProtos.Ping;
import io.leasehold.store.codec.proto.ClientProtos.Request;
import io.leasehold.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Detects a member that is silent, or that responds but cannot serve. Runs only while a request is
 * outstanding. It counts timer ticks instead of reading a clock, so a pause of this process does
 * not count against the member. Confined to the strand.
 */
final class StreamMonitor {

  private static final int SILENT_TICKS = 3;

  /** The member may be partitioned from a healthy majority. */
  private static final int STALLED_TICKS_WITHOUT_LEADER = 4;

  /** Longer, since the whole cluster is probably slow. */
  private static final int STALLED_TICKS = 6;

  /** Added to all limits for a crowded member, which slows down when its clients all react. */
  private static final int CROWD_TICKS = 3;

  private final MemberStream stream;
  private final ClientRuntime runtime;
  private final FailoverTiming timing;
  private final Runnable onTick;
  private Timer.@Nullable Cancellable nextTick;
  private long scheduledNanos;
  private long messagesAtLastTick;
  private int silentTicks;
  private int ticksWithoutCommit;
  private int stalledTicks;
  private boolean awaitsCommit;
  private boolean readsFail;

  /**
   * @param afterStall whether the previous member was stalled too, so another move is less
   *     promising
   */
  StreamMonitor(
      MemberStream stream,
      ClientRuntime runtime,
      FailoverTiming timing,
      boolean afterStall,
      Runnable onTick) {
    this.stream = stream;
    this.runtime = runtime;
    this.timing = timing;
    this.onTick = onTick;
    this.stalledTicks = afterStall ? 2 * STALLED_TICKS : STALLED_TICKS;
  }

  MemberStream stream() {
    return stream;
  }

  /** Whether the member does not even answer a ping. */
  boolean isSilent() {
    return silentTicks >= SILENT_TICKS + graceTicks()
        && stream.messagesReceived() == messagesAtLastTick;
  }

  /** Whether the member does not commit batches or does not apply them. */
  boolean isStalled() {
    return readsFail
        || ticksWithoutCommit
            >= (stream.isReady() ? stalledTicks : STALLED_TICKS_WITHOUT_LEADER) + graceTicks();
  }

  private int graceTicks() {
    return stream.isCrowded() ? CROWD_TICKS : 0;
  }

  void proposed() {
    awaitsCommit = true;
    requestSent();
  }

  void committed() {
    awaitsCommit = false;
    ticksWithoutCommit = 0;
    stalledTicks = STALLED_TICKS;
  }

  void readEnded(boolean served) {
    readsFail = !served;
    requestSent();
  }

  /** Starts the ticks, or restarts them if they have become shorter. */
  void requestSent() {
    if (nextTick == null) {
      messagesAtLastTick = stream.messagesReceived();
      schedule();
    } else if (timing.tickNanos() < scheduledNanos) {
      nextTick.cancel();
      schedule();
    }
  }

  private void schedule() {
    scheduledNanos = timing.tickNanos();
    nextTick = runtime.after(timing.ticks(1), this::tick);
  }

  private void tick() {
    if (stream.isClosed()) {
      return;
    }
    boolean waiting = awaitsCommit || stream.pendingRequests() > 0;
    silentTicks = waiting && stream.messagesReceived() == messagesAtLastTick ? silentTicks + 1 : 0;
    messagesAtLastTick = stream.messagesReceived();
    if (awaitsCommit) {
      ticksWithoutCommit++;
    }
    if (silentTicks == 1 + graceTicks()) {
      stream.send(Request.newBuilder().setPing(Ping.getDefaultInstance()), response -> {});
    }
    if (waiting) {
      schedule();
    } else {
      nextTick = null;
    }
    onTick.run();
  }
}
