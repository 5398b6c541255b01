package io.leasehold.store.member.patches.files;

import io.leasehold.internal.platform.PlatformFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/**
 * Cleans up after interrupted snapshot installations. Ratis receives the files into a temporary
 * directory, renames the snapshot directory away, moves the new one into place and deletes the old
 * one.
 */
public final class InstallLeftovers {

  private static final String REPLACED = ".tmp";
  private static final String INCOMING = RaftStorageDirectory.TMP_DIR_NAME;
  private static final Duration STALE = Duration.ofMinutes(10);

  private InstallLeftovers() {}

  /**
   * Restores the snapshot directory after a crash between the renames, and deletes incomplete
   * downloads. Call it before the directory is used.
   */
  public static void repair(Path snapshots) throws IOException {
    Path group = snapshots.resolveSibling(".");
    if (!Files.isDirectory(group)) {
      return;
    }
    List<Path> replaced = new ArrayList<>();
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(group, snapshots.getFileName() + REPLACED + "*")) {
      found.forEach(replaced::add);
    }
    if (!Files.exists(snapshots) && !replaced.isEmpty()) {
      Path last = Collections.max(replaced); // names end with a timestamp
      PlatformFiles.CURRENT.rename(last, snapshots);
      PlatformFiles.CURRENT.force(group);
      replaced.remove(last);
    }
    for (Path old : replaced) {
      PlatformFiles.CURRENT.deleteTree(old);
    }
    PlatformFiles.CURRENT.deleteTree(snapshots.resolveSibling(INCOMING));
  }

  /** Syncs a download. Ratis deletes the old snapshots and the log as soon as it has renamed it. */
  static void syncDownload(Path group, String transfer) throws IOException {
    try (Stream<Path> all = Files.walk(group.resolve(INCOMING).resolve("snapshot-" + transfer))) {
      for (Path each : all.toList()) {
        PlatformFiles.CURRENT.force(each);
      }
    }
  }

  /** Deletes incomplete downloads, except recent ones that may still finish. */
  public static void deleteStale(Path snapshots) throws IOException {
    Path incoming = snapshots.resolveSibling(INCOMING);
    if (!Files.isDirectory(incoming)) {
      return;
    }
    List<Path> stale;
    try (Stream<Path> all = Files.list(incoming)) {
      stale = all.filter(InstallLeftovers::isStale).toList();
    }
    for (Path each : stale) {
      PlatformFiles.CURRENT.deleteTree(each);
    }
  }

  private static boolean isStale(Path folder) {
    long age = System.currentTimeMillis() - lastWritten(folder.toFile());
    return age > STALE.toMillis();
  }

  /** Writing to a file does not change the time of its directories. */
  private static long lastWritten(File file) {
    File[] children = file.listFiles();
    return Stream.of(children == null ? new File[0] : children)
        .mapToLong(InstallLeftovers::lastWritten)
        .reduce(file.lastModified(), Math::max);
  }
}
