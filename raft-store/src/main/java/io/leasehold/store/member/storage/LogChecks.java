package io.leasehold.store.member.storage;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.patches.files.ConfigurationFile;
import io.leasehold.store.member.patches.files.FlushedIndexFile;
import io.leasehold.store.member.patches.files.InstallLeftovers;
import io.leasehold.store.member.patches.files.LogTail;
import io.leasehold.store.member.patches.files.VoteFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/**
 * Rejects a start with a log or vote that lacks what the member has acknowledged.
 *
 * @param group the Raft group's storage directory
 */
record LogChecks(Path root, Path group, AppliedIndexFile applied) {

  /** Checks the Raft state, repairs what a crash has left, and returns the vote file. */
  VoteFile repair(NodeIdentity identity, String node, FlushedIndexFile flushed) throws IOException {
    InstallLeftovers.repair(group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME));
    flushed.requireCompleteLog(group);
    VoteFile vote = new VoteFile(root, group, identity.peer().toString());
    vote.restore(identity.hasJoined());
    if (identity.hasJoined() && !vote.exists()) {
      throw new StoreStartException(
          "data directory %s belongs to a member but has lost its Raft state: %s"
              .formatted(root, Remedies.lostState(root)),
          null);
    }
    LogTail.repair(group); // after the checks, since a recovery may need what it truncates
    ConfigurationFile configuration = new ConfigurationFile(group);
    configuration.repair();
    if (configuration.isLost(!identity.origin().equals(ClusterOrigin.NOTHING))) {
      throw new StoreStartException(
          "node %s cannot read its Raft state in %s (raft-meta.conf is missing or damaged): %s"
              .formatted(node, root, Remedies.LOST_STATE),
          null);
    }
    SupersededLog.delete(group);
    return vote;
  }

  /**
   * Deletes the group directories left by a crash while the node entered its group, which Ratis
   * would otherwise open. Such a crash never leaves a log, so finding one fails the start.
   */
  static void discardInterruptedEntry(Path root) throws IOException {
    try (Stream<Path> groups = Files.list(Layout.raft(root))) {
      for (Path group : groups.toList()) {
        if (LogTail.firstIndex(group).isPresent()) {
          throw new StoreStartException(
              "data directory %s has a log, but its %s predates the cluster: %s"
                  .formatted(root, NodeIdentity.FILE, Remedies.lostState(root)),
              null);
        }
        PlatformFiles.CURRENT.deleteTree(group);
      }
    }
  }

  /**
   * Checks that the table can be rebuilt from the log alone.
   *
   * @throws StoreStartException if the log has been compacted
   */
  void requireWholeLog() throws IOException {
    OptionalLong first = LogTail.firstIndex(group);
    if (first.isPresent() && first.getAsLong() > 0) {
      throw new StoreStartException(
          "data directory %s has lost its snapshots, and its log only begins at entry %s: %s"
              .formatted(root, first.getAsLong(), Remedies.lostState(root)),
          null);
    }
  }

  /**
   * Rejects a log that ends before the last applied entry. The member has acknowledged the lost
   * entries and could help elect a leader that lacks them.
   *
   * @param tableIndex the last entry that the table has on disk
   * @param snapshotIndex the last entry of the newest snapshot, or -1; the log before it may have
   *     been purged
   */
  void requireLogUpTo(long tableIndex, long snapshotIndex) throws IOException {
    long had = Math.max(tableIndex, applied.index());
    if (had <= snapshotIndex) {
      // The log must not be read after an installation: Ratis is appending, and renames segments.
      return;
    }
    long last = Math.max(snapshotIndex, LogTail.lastIndex(group).orElse(-1));
    if (had > Math.max(0, last)) {
      throw new StoreStartException(
          "data directory %s has lost the end of its log, which had entry %s and %s: %s"
              .formatted(
                  root, had, last < 0 ? "is missing" : "ends at " + last, Remedies.lostState(root)),
          null);
    }
  }
}
