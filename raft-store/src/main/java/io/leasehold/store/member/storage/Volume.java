package io.leasehold.store.member.storage;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.member.storage.table.CheckpointProbe;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Checks that the file system of a data directory can carry a member. Blocks on I/O. */
public final class Volume {

  /**
   * NFS, SMB and FUSE, with their relatives in virtual machines. Java reports an automounted share
   * as autofs. The type fuseblk is a local disk.
   */
  private static final Pattern SHARE =
      Pattern.compile("nfs.*|cifs|smb.*|[a-z]*fuse(\\..*)?|virtiofs|9p|autofs");

  private Volume() {}

  /** Whether another mount may reach the directory without seeing its locks. */
  public static boolean isShare(Path directory) {
    return isShareType(type(directory));
  }

  static boolean isShareType(String type) {
    return SHARE.matcher(type).matches();
  }

  private static String type(Path directory) {
    try {
      return Files.getFileStore(directory).type();
    } catch (IOException noMountPoint) { // as in a chroot
      return "unknown";
    }
  }

  /** Rejects a directory whose entries cannot be made durable. */
  static void requireSync(Path directory) throws IOException {
    try {
      PlatformFiles.CURRENT.force(directory);
    } catch (FileSystemException cannotOpen) {
      throw cannotOpen;
    } catch (IOException e) {
      throw new UnsupportedException(directory, "sync a directory", e);
    }
  }

  /**
   * Rejects a directory in which no snapshot can be taken. Without hard links, RocksDB copies the
   * files or fails, depending on an error number that Java hides, so RocksDB itself is tried then.
   */
  static void requireSnapshots(Path directory) throws IOException {
    Path scratch = directory.resolve(".link-check");
    PlatformFiles.CURRENT.deleteTree(scratch);
    Path file = Files.createFile(Files.createDirectory(scratch).resolve("file"));
    try {
      Files.createLink(scratch.resolve("link"), file);
    } catch (UnsupportedOperationException | FileSystemException e) {
      if (!CheckpointProbe.succeedsIn(scratch)) {
        throw new UnsupportedException(directory, "create the hard links of a snapshot", e);
      }
    } finally {
      PlatformFiles.CURRENT.deleteTree(scratch);
    }
  }

  /** An operation that a member needs has failed. The message has the remedy. */
  static final class UnsupportedException extends IOException {

    private static final long serialVersionUID = 1L;

    UnsupportedException(Path directory, String operation, Exception cause) {
      super(
          "data directory %s is on a file system of type %s, which cannot %s (%s): put the directory on a local disk or a block volume with ext4 or XFS; if it is on one, check the kernel's log"
              .formatted(directory, type(directory), operation, reason(cause)),
          cause);
    }

    private static String reason(Exception cause) {
      return String.valueOf(
          cause instanceof FileSystemException e && e.getReason() != null
              ? e.getReason()
              : cause.getMessage());
    }
  }
}
