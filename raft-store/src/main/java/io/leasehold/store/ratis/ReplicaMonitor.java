package io.leasehold.store.ratis;

import io.leasehold.store.guard.MemberTls;
import io.leasehold.store.members.AutoReplacement;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a replica's periodic checks. Confined to the node's timer unless noted. */
final class ReplicaMonitor {

  /**
   * Must stay below {@link LeaderClock#STEP_MAX}, or lease time slows down. Each tick wakes a CPU.
   */
  private static final Duration TICK = Duration.ofMillis(200);

  private final ReplicaParts parts;
  private final ReplicaEvents events;
  private final BooleanSupplier closed;

  /** Completes once the peers have had time to report why the server stopped. */
  private @Nullable CompletableFuture<Void> askedWhyDead;

  ReplicaMonitor(ReplicaParts parts, ReplicaEvents events, BooleanSupplier closed) {
    this.parts = parts;
    this.events = events;
    this.closed = closed;
  }

  /** Starts the checks. Called by the thread that starts the node. */
  void start() {
    parts.timer.repeat(TICK, this::tick);
    parts.supervisor.start();
  }

  /** Throws if an essential thread has ended. Runs on the supervisor's thread. */
  void checkThreads() {
    if (!parts.report.isOver()) {
      parts.eventLoops.check();
      parts.ratisThreads.check();
    }
  }

  private void tick() {
    parts.pauses.tick();
    parts.tls.ifPresent(MemberTls::tick);
    parts.expiry.tick();
    Optional<String> leader = parts.report.leader();
    if (!leader.equals(Optional.of(parts.config.nodeId()))) {
      events.tellLeader(leader); // corrects events that arrived out of order
    }
    if (closed.getAsBoolean() || !parts.local.isBound()) {
      return;
    }
    parts.membership.follow();
    if (leader.isPresent()) {
      parts.expiryLog.beginAfter(
          () -> Math.max(parts.local.committedIndex(), parts.local.lastIndex()));
    }
    if (parts.local.isAlive()) {
      checkDataDirectory();
      parts.watchdog.tick();
      parts.diskStalls.tick();
      parts.corruptionStepDown.tick();
      parts.membership.tick();
      parts.autoReplacement.ifPresent(AutoReplacement::tick);
      parts.snapshots.tick();
    } else if (askedWhyDead == null) {
      // A disk error may be about to be reported. Ratis also stops a removed member silently.
      askedWhyDead = parts.membership.ask();
    } else if (askedWhyDead.isDone()) {
      if (!parts.local.isToStay()) {
        parts.stateMachine.fatalErrors().dismissed();
      }
      parts.stateMachine.fatalErrors().stopped(); // no effect if the cause is already known
    }
  }

  private void checkDataDirectory() {
    // A leader may apply entries that only its followers have flushed.
    parts.directory.noteApplied(
        Math.min(parts.stateMachine.appliedIndex(), parts.local.flushedIndex()));
    try {
      if (parts.directory.isVoteLost(parts.local::term)) {
        throw new IOException("the vote file is empty, possibly because the disk is full");
      }
    } catch (IOException e) {
      parts.stateMachine.fatalErrors().fail("this member cannot write its vote", e);
    }
    try {
      if (!parts.directory.isStillOwn()) {
        throw new IOException("node.lock was deleted, and another process has locked a new one");
      }
    } catch (IOException e) {
      parts.stateMachine.fatalErrors().fail("this member cannot keep its data directory locked", e);
    }
  }
}
