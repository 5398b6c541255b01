package io.leasehold.store.member.storage.table;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;

/**
 * Deletes the copies of RocksDB's DLL that earlier processes unpacked. Windows cannot delete a
 * loaded library, not even at exit, which also protects the copies of running processes.
 */
final class UnusedLibraries {

  /** Hidden, so that a data directory with such a copy still counts as empty. */
  static final String PREFIX = ".leasehold-rocksdb-";

  static final String DLL = "librocksdbjni-win64.dll";

  /** A younger directory may belong to a process that is about to load its library. */
  static final Duration LOADING_MAX = Duration.ofMinutes(1);

  private UnusedLibraries() {}

  /** Deletes what it can. A copy that stays only takes up space, so no failure is reported. */
  static void deleteIn(Path parent, Instant now) {
    try (DirectoryStream<Path> copies = Files.newDirectoryStream(parent, PREFIX + "*")) {
      copies.forEach(copy -> deleteIfOld(copy, now));
    } catch (IOException | DirectoryIteratorException _) {
      // If the directory is unusable, unpacking reports that.
    }
  }

  private static void deleteIfOld(Path copy, Instant now) {
    try {
      BasicFileAttributes attributes =
          Files.readAttributes(copy, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (attributes.isDirectory()
          && attributes.lastModifiedTime().toInstant().plus(LOADING_MAX).isBefore(now)) {
        Files.deleteIfExists(copy.resolve(DLL));
        Files.delete(copy);
      }
    } catch (IOException _) {
      // It is in use, belongs to another user, or another process is deleting it.
    }
  }
}
