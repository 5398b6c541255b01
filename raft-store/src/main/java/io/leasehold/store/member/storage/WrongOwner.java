package io.leasehold.store.member.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Optional;

/** Explains denied access to another user's files, such as those that root has restored. */
final class WrongOwner {

  /** The JDK's name for a user without an account, as in many containers. */
  private static final String UNNAMED = "?";

  private WrongOwner() {}

  /** Returns the owner and the remedy; empty for any other failure. */
  static Optional<String> remedy(Throwable failure) {
    return remedy(failure, System.getProperty("user.name", UNNAMED));
  }

  static Optional<String> remedy(Throwable failure, String user) {
    if (!(failure instanceof AccessDeniedException denied) || denied.getFile() == null) {
      return Optional.empty();
    }
    // If the file is missing or hidden, the nearest visible directory denied the access.
    Path path = Path.of(denied.getFile()).toAbsolutePath();
    while (path != null && !Files.exists(path)) {
      path = path.getParent();
    }
    return path == null ? Optional.empty() : describe(path, user);
  }

  /**
   * Searches a data directory for such a file. RocksDB and {@code java.io} report denied access
   * only in the text of their exceptions.
   */
  static Optional<String> remedyIn(Path root) {
    try {
      DirectoryEntries.requireAccess(root, AccessMode.READ, AccessMode.WRITE);
      return Optional.empty();
    } catch (IOException e) {
      return remedy(e);
    } catch (UncheckedIOException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> describe(Path path, String user) {
    try {
      String owner = Files.readAttributes(path, PosixFileAttributes.class).owner().getName();
      return owner.equals(user)
          ? Optional.empty()
          : Optional.of(
              "%s belongs to %s, and this process runs as %s; make sure that the data directory exists and belongs to the process's user (chown -R, on the data directory only)"
                  .formatted(path, owner, user.equals(UNNAMED) ? "an unnamed user" : user));
    } catch (IOException | UnsupportedOperationException _) {
      return Optional.empty();
    }
  }
}
