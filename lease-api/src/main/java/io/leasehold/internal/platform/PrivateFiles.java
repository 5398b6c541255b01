package io.leasehold.internal.platform;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Keeps other local users out of data directories and backups. Windows has no modes, so there the
 * access list of the parent directory applies.
 */
public final class PrivateFiles {

  /** Set-group-ID and group write: how Kubernetes' {@code fsGroup} marks a volume. */
  private static final int SHARED_WITH_GROUP = 02020;

  private PrivateFiles() {}

  /**
   * Creates a directory that only its owner can enter, unless it exists. Missing parents get the
   * default mode. In a directory that is shared through its group, the umask decides the group's
   * access.
   */
  public static void createDirectory(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent == null || Files.isDirectory(directory)) {
      return;
    }
    if (!Files.isDirectory(parent)) { // Older JDKs reject a symbolic link in createDirectories.
      Files.createDirectories(parent);
    }
    try {
      if (hasModes(directory)) {
        int mode = (Integer) Files.getAttribute(parent, "unix:mode");
        String permissions =
            (mode & SHARED_WITH_GROUP) == SHARED_WITH_GROUP ? "rwxrwx---" : "rwx------";
        Files.createDirectory(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)));
      } else {
        Files.createDirectory(directory);
      }
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
  }

  /** Lets only the owner read and write a file that this process has created. */
  public static void restrict(Path file) throws IOException {
    try {
      if (hasModes(file)) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      }
    } catch (FileSystemException _) {
      // FAT and many shares reject this, because their mount options fix all modes.
    }
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }
}
