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

  private static final int MODE_BITS = 07777;
  private static final int OTHERS = 07;
  private static final int OTHERS_WRITE = 02;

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
        String permissions = isSharedWithGroup(mode) ? "rwxrwx---" : "rwx------";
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

  /**
   * Denies an existing directory to users who are neither its owner nor in its group. The group
   * keeps its access, because a member may later run as another of its users. Does nothing if the
   * directory is shared on purpose, or if this process may not change its mode.
   */
  public static void excludeOthers(Path directory) throws IOException {
    if (!hasModes(directory)) {
      return;
    }
    int mode = (Integer) Files.getAttribute(directory, "unix:mode") & MODE_BITS;
    // Changing the mode clears set-group-ID, unless this process is in the directory's group.
    boolean isShared = (mode & OTHERS_WRITE) != 0 || isSharedWithGroup(mode);
    if (!isShared && (mode & OTHERS) != 0) {
      try {
        Files.setAttribute(directory, "unix:mode", mode & ~OTHERS);
      } catch (FileSystemException _) {
        // Another user owns the directory, or its mount options fix all modes.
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

  private static boolean isSharedWithGroup(int mode) {
    return (mode & SHARED_WITH_GROUP) == SHARED_WITH_GROUP;
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }
}
