package io.leasehold.fencing;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;
import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;

import io.leasehold.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/** Creates the file that will replace another, and that is at no time open to more users. */
final class StagedFile {

  private StagedFile() {}

  /** Returns the new, empty file, open for writing. */
  static FileChannel create(Path staged, Path original) throws IOException {
    // Anyone who has opened the remains of a failed write could read the new data from them.
    PlatformFiles.CURRENT.deleteIfExists(staged);
    PosixFileAttributes wanted;
    try {
      wanted = Files.readAttributes(original, PosixFileAttributes.class);
    } catch (NoSuchFileException | UnsupportedOperationException nothingToKeep) {
      return FileChannel.open(staged, CREATE_NEW, WRITE);
    }
    FileChannel channel =
        FileChannel.open(
            staged,
            Set.of(CREATE_NEW, WRITE),
            PosixFilePermissions.asFileAttribute(Set.of(OWNER_READ)));
    try {
      copyAccess(
          original,
          wanted,
          Files.getFileAttributeView(staged, PosixFileAttributeView.class, NOFOLLOW_LINKS));
      return channel;
    } catch (IOException | RuntimeException failure) {
      channel.close();
      throw failure;
    }
  }

  /** Sets only what differs, because a volume with fixed permissions can reject every change. */
  static void copyAccess(Path original, PosixFileAttributes wanted, PosixFileAttributeView staged)
      throws IOException {
    PosixFileAttributes created = staged.readAttributes();
    Set<PosixFilePermission> permissions = new HashSet<>(wanted.permissions());
    if (!created.group().equals(wanted.group())) {
      try {
        staged.setGroup(wanted.group());
      } catch (FileSystemException notAMember) {
        if (permissions.contains(GROUP_READ) != permissions.contains(OTHERS_READ)) {
          throw new IOException(
              "a write cannot keep group %s, which decides who reads the file: %s; add the writer's user to that group, or change the file's group"
                  .formatted(wanted.group().getName(), original),
              notAMember);
        }
        permissions.removeAll(Set.of(GROUP_WRITE, GROUP_EXECUTE));
      }
    }
    if (!created.permissions().equals(permissions)) {
      staged.setPermissions(permissions);
    }
    if (!created.owner().equals(wanted.owner())) {
      try {
        staged.setOwner(wanted.owner());
      } catch (FileSystemException unprivileged) {
        // The file then belongs to the writer, who could already read and replace it.
      }
    }
  }
}
