package io.leasehold.store.member.replica;

import io.leasehold.store.member.expiry.ExpiryLog;
import io.leasehold.store.member.health.MissingFilesWarning;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.storage.DataDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a replica's periodic checks. Confined to the node's timer unless noted. */
public final class ReplicaMonitor {

  /**
   * Must stay below {@code LeaderClock.STEP_MAX}, or lease time slows down. Each tick wakes a CPU.
   */
  public static final Duration TICK = Duration.ofMillis(200);

  private final DataDirectory directory;
  private final LocalServer local;
  private final LeaseStateMachine stateMachine;
  private final Membership membership;
  private final ExpiryLog expiryLog;
  private final LeaderAnnouncer leader;
  private final MissingFilesWarning missingFiles;
  private final List<Runnable> alwaysChecks;
  private final List<Runnable> serverChecks;
  private final BooleanSupplier closed;

  /** Completes once the peers have had time to report why the server stopped. */
  private @Nullable CompletableFuture<Void> pollAfterStop;

  /**
   * @param alwaysChecks run at every tick
   * @param serverChecks run while the Raft server is alive
   */
  ReplicaMonitor(
      DataDirectory directory,
      LocalServer local,
      LeaseStateMachine stateMachine,
      Membership membership,
      ExpiryLog expiryLog,
      LeaderAnnouncer leader,
      MissingFilesWarning missingFiles,
      List<Runnable> alwaysChecks,
      List<Runnable> serverChecks,
      BooleanSupplier closed) {
    this.directory = directory;
    this.local = local;
    this.stateMachine = stateMachine;
    this.membership = membership;
    this.expiryLog = expiryLog;
    this.leader = leader;
    this.missingFiles = missingFiles;
    this.alwaysChecks = alwaysChecks;
    this.serverChecks = serverChecks;
    this.closed = closed;
  }

  /** Starts the checks. Called by the thread that starts the node. */
  void start(NodeTimer timer, NodeTimer disk) {
    timer.repeat(TICK, this::tick);
    disk.repeat(TICK, this::checkDataDirectory);
    disk.repeat(MissingFilesWarning.INTERVAL, this::checkMissingFiles);
  }

  private void tick() {
    alwaysChecks.forEach(Runnable::run);
    leader.refresh(); // Ratis has no event for a lost leader or an unresponsive majority.
    if (closed.getAsBoolean() || !local.isBound()) {
      return;
    }
    membership.follow();
    if (local.leader().isPresent()) {
      expiryLog.beginAfter(() -> Math.max(local.committedIndex(), local.lastIndex()));
    }
    if (local.isAlive()) {
      serverChecks.forEach(Runnable::run);
    } else if (pollAfterStop == null) {
      // The server has stopped. Poll the peers before reporting an unknown cause: Ratis stops a
      // removed member silently, and a disk error may be about to be reported.
      pollAfterStop = membership.polls().ask();
    } else if (pollAfterStop.isDone()) {
      if (!local.isToStay()) {
        stateMachine.fatalErrors().dismissed();
      }
      stateMachine.fatalErrors().stopped(); // no effect if the cause is already known
    }
  }

  /** Runs on the disk thread, so that a stalled disk does not stop the timer. */
  private void checkDataDirectory() {
    if (isRunning()) {
      // Cap the saved index, since a leader may apply entries that only its followers have flushed.
      directory.noteApplied(Math.min(stateMachine.appliedIndex(), local.flushedIndex()));
    }
    if (isRunning()) { // The node may have closed during a stalled write.
      checkFiles();
    }
  }

  private void checkMissingFiles() {
    if (isRunning()) {
      missingFiles.check();
    }
  }

  private boolean isRunning() {
    return !closed.getAsBoolean() && local.isBound() && local.isAlive();
  }

  private void checkFiles() {
    try {
      if (directory.isVoteLost(local::term)) {
        throw new IOException(
            "the vote file is empty or unwritable, possibly because the disk is full");
      }
    } catch (IOException e) {
      stateMachine.fatalErrors().fail("this member cannot write its vote", e);
    }
    try {
      if (!directory.isStillOwn()) {
        stateMachine
            .fatalErrors()
            .failPermanently(
                "this member cannot keep its data directory locked",
                new IOException(
                    "another process has taken node.lock after it was deleted or its share was interrupted; run only one process on this directory"));
      }
    } catch (IOException e) {
      stateMachine.fatalErrors().fail("this member cannot keep its data directory locked", e);
    }
  }
}
