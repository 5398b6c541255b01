package io.leasehold.store.member.patches.files;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.SnapshotNames;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Keeps {@code raft-meta.conf} current. Once the log has been purged, a restart has only this file
 * to tell it the membership.
 *
 * <p>A snapshot and its configuration cannot be published in one step. The configuration is
 * therefore staged first, in a file named after the snapshot's index, and counts only once that
 * snapshot exists.
 *
 * @param group the directory of the Raft group
 */
public record ConfigurationFile(Path group) {

  private static final QueuedLogger LOG = QueuedLogger.of(ConfigurationFile.class);

  private static final String NAME = "raft-meta.conf";
  private static final String BOOTSTRAP = "raft-meta.bootstrap";
  private static final String STAGED = "snapshot-conf.";

  /** Saves the configuration of a snapshot that is about to be published, under its index. */
  void stage(LogEntryProto configuration) throws IOException {
    PlatformFiles.CURRENT.replace(
        file().resolveSibling(STAGED + configuration.getIndex()), configuration.toByteArray());
  }

  /** Adopts the configurations of published snapshots. Call it on the apply thread. */
  public void adoptStaged() throws IOException {
    for (Path staged : staged().headMap(SnapshotNames.newestIndex(group), true).values()) {
      require(LogEntryProto.parseFrom(Files.readAllBytes(staged)));
      PlatformFiles.CURRENT.delete(staged);
    }
  }

  /**
   * Completes or undoes an installation that a crash has interrupted, and repairs files that would
   * needlessly fail the start. Call it before a start.
   */
  public void repair() throws IOException {
    adoptStaged();
    for (Path unpublished : staged().values()) {
      PlatformFiles.CURRENT.delete(unpublished);
      PlatformFiles.CURRENT.force(unpublished.resolveSibling("."));
    }
    // Ratis' copy of the first members may be incomplete or outdated. The node's identity has them.
    PlatformFiles.CURRENT.deleteIfExists(file().resolveSibling(BOOTSTRAP));
    // Ratis publishes the file even if writing it fails. It then stops, so the log has the entry.
    if (saved().isEmpty()) {
      rebuildFromLog();
    }
  }

  private void rebuildFromLog() throws IOException {
    List<LogEntryProto> logged = loggedIfComplete();
    if (logged.isEmpty()) {
      return;
    }
    if (Files.exists(file())) {
      LOG.warn("{} is incomplete; taking the membership from the log", file());
      PlatformFiles.CURRENT.delete(file());
    }
    // Ratis saves an entry when it applies it, so it never saves those within the snapshot again.
    long snapshot = SnapshotNames.newestIndex(group);
    for (LogEntryProto entry : logged.reversed()) {
      if (entry.getIndex() <= snapshot) {
        require(entry);
        return;
      }
    }
  }

  /**
   * Whether a start would have to guess the membership.
   *
   * @param isRestored whether the first snapshot came from a backup or a recovery, and so has no
   *     configuration
   */
  public boolean isLost(boolean isRestored) throws IOException {
    if (saved().isPresent()) {
      return false;
    }
    // The first entry of a restored cluster is a configuration. A crash can leave an empty segment.
    boolean isNew =
        SnapshotNames.newestIndex(group) < 0 || (isRestored && LogTail.lastTerm(group) == 0);
    return (Files.exists(file()) || !isNew) && loggedIfComplete().isEmpty();
  }

  /** Saves a configuration unless the file has it, or a later one. */
  void require(LogEntryProto configuration) throws IOException {
    if (savedIndex() < configuration.getIndex()) {
      PlatformFiles.CURRENT.replace(file(), configuration.toByteArray());
    }
  }

  /** Whether the log has another configuration at the saved index. Only the log has checksums. */
  public boolean contradictsLog() throws IOException {
    LogEntryProto saved = saved().orElse(null);
    if (saved == null) {
      return false;
    }
    return logged().stream()
        .filter(entry -> entry.getIndex() == saved.getIndex())
        .anyMatch(entry -> !entry.getConfigurationEntry().equals(saved.getConfigurationEntry()));
  }

  /**
   * A log that has a gap, or ends before the snapshot, may lack later changes of the membership.
   */
  private List<LogEntryProto> loggedIfComplete() throws IOException {
    boolean isComplete =
        LogSegment.discontinuity(group).isEmpty()
            && LogTail.lastIndex(group).orElse(-1) >= SnapshotNames.newestIndex(group);
    return isComplete ? logged() : List.of();
  }

  /** Returns the log's configuration entries. */
  private List<LogEntryProto> logged() throws IOException {
    List<LogEntryProto> logged = new ArrayList<>();
    LogSalvage.read(
        group,
        -1,
        entry -> {
          if (entry.hasConfigurationEntry()) {
            logged.add(entry);
          }
        });
    return logged;
  }

  private long savedIndex() throws IOException {
    return saved().map(LogEntryProto::getIndex).orElse(-1L);
  }

  private Optional<LogEntryProto> saved() throws IOException {
    try {
      LogEntryProto saved =
          LogEntryProto.parseFrom(Files.exists(file()) ? Files.readAllBytes(file()) : new byte[0]);
      return Optional.of(saved).filter(LogEntryProto::hasConfigurationEntry);
    } catch (InvalidProtocolBufferException _) {
      return Optional.empty();
    }
  }

  private NavigableMap<Long, Path> staged() throws IOException {
    NavigableMap<Long, Path> staged = new TreeMap<>();
    Path directory = file().resolveSibling(".");
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, STAGED + "*")) {
        for (Path each : files) {
          String index = String.valueOf(each.getFileName()).substring(STAGED.length());
          if (index.matches("[0-9]{1,18}")) {
            staged.put(Long.parseLong(index), each);
          }
        }
      }
    }
    return staged;
  }

  public Path file() {
    return group.resolve("current").resolve(NAME);
  }
}
