package io.leasehold.store.member.storage;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.storage.table.TableException;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;

/**
 * Classifies a failure by exception types, status codes and measurements. Messages are never
 * inspected, because the operating system translates them.
 */
public enum FailureKind {
  INTERRUPTED,
  NO_FILE_DESCRIPTORS,
  DISK_FULL,
  /** A write failed for lack of space, but the disk has free bytes. */
  NO_SPACE_REPORTED,
  /** A class or method is missing, or a class failed to initialize. */
  LINKAGE,
  CORRUPT_TABLE,
  CORRUPT_LOG,
  OTHER_IO,
  UNKNOWN;

  /** Shortages take precedence: RocksDB reports some failures to open a file as corruption. */
  public static FailureKind of(Throwable failure, Path dataDirectory) {
    List<Throwable> causes = Throwables.getCausalChain(failure);
    boolean io = has(causes, IOException.class) || has(causes, TableException.class);
    if (isInterrupt(failure)) {
      return INTERRUPTED;
    } else if (FileDescriptors.areExhausted()) {
      return NO_FILE_DESCRIPTORS;
    } else if (has(causes, LinkageError.class) || has(causes, ClassNotFoundException.class)) {
      return LINKAGE;
    } else if (io && isFull(dataDirectory)) {
      return DISK_FULL;
    } else if (causes.stream().anyMatch(e -> e instanceof TableException t && t.isOutOfSpace())) {
      return NO_SPACE_REPORTED;
    } else if (causes.stream().anyMatch(e -> e instanceof TableException t && t.isOfDamage())) {
      return CORRUPT_TABLE;
    } else if (has(causes, ChecksumException.class) || has(causes, CorruptedFileException.class)) {
      return CORRUPT_LOG;
    }
    return io ? OTHER_IO : UNKNOWN;
  }

  /** See {@link DataDirectory#outlastsRestart}. */
  static boolean outlastsRestart(Throwable failure, Path dataDirectory, boolean byDefault) {
    List<Throwable> causes = Throwables.getCausalChain(failure);
    if (has(causes, OutOfMemoryError.class)) {
      return false;
    }
    return switch (of(failure, dataDirectory)) {
      case INTERRUPTED, NO_FILE_DESCRIPTORS, DISK_FULL, NO_SPACE_REPORTED -> false;
      case CORRUPT_TABLE, CORRUPT_LOG -> true;
      // A static initializer may have failed in a shortage, and only a new JVM runs it again.
      case LINKAGE -> !has(causes, ExceptionInInitializerError.class);
      case OTHER_IO, UNKNOWN -> byDefault || has(causes, StoreStartException.class);
    };
  }

  /** Whether an interrupt caused the failure. Subclasses of InterruptedIOException are timeouts. */
  static boolean isInterrupt(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(e ->
            e instanceof InterruptedException
                || e instanceof ClosedByInterruptException
                || e instanceof FileLockInterruptionException
                || e.getClass() == InterruptedIOException.class);
  }

  /** Whether the disk lacks the space that a node needs; false if that cannot be measured. */
  static boolean isFull(Path directory) {
    File file = directory.toFile();
    while (!file.exists() && file.getParentFile() != null) {
      // A full disk may have prevented the directory's creation, so measure its parent.
      file = file.getParentFile();
    }
    return file.getTotalSpace() > 0 && file.getUsableSpace() < Layout.FREE_BYTES_MIN;
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
    return causes.stream().anyMatch(type::isInstance);
  }
}
