package io.leasehold.store.member.health;

import io.leasehold.store.member.storage.StoreLocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a member from creating its data directory at a mistaken path, which may be off the
 * persistent disk. An existing directory passes, because it may have the only copy of the data.
 */
@NullMarked
public final class NewDirectoryCheck {

  private NewDirectoryCheck() {}

  /** Returns why a data directory, or the server's store in it, must not be created, if so. */
  public static Optional<String> of(Path configured) {
    Path directory =
        configured.endsWith(StoreLocation.SUBDIRECTORY)
            ? configured.resolveSibling("")
            : configured;
    return ConfigWarnings.ofDirectory(directory).stream()
        .findFirst()
        .filter(_ -> Files.notExists(directory))
        .map(mistake -> mistake + ". If that directory is intended, create it first");
  }
}
