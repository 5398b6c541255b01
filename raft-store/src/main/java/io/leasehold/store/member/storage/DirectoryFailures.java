package io.leasehold.store.member.storage;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.protocol.codec.UnreadableEntryException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;

/** Describes failures of the data directory, each with its cause and remedy. */
final class DirectoryFailures {

  private static final String MAKE_WRITABLE =
      "check the path and its permissions; "
          + Remedies.CHECK_VOLUME
          + "; under systemd, create the directory and add it to the unit's ReadWritePaths=";

  private DirectoryFailures() {}

  static StoreStartException cannotCreate(StoreConfig config, IOException e) {
    Path root = Layout.root(config);
    return cannotOpen(
        config,
        "data directory %s cannot be written (%s): %s"
            .formatted(root, reason(e), WrongOwner.remedy(e).orElse(MAKE_WRITABLE)),
        e);
  }

  static StoreStartException cannotUse(StoreConfig config, IOException e) {
    Path root = Layout.root(config);
    return cannotOpen(
        config,
        "data directory %s cannot be read or written (%s): %s"
            .formatted(
                root,
                reason(e),
                WrongOwner.remedy(e)
                    .or(() -> WrongOwner.remedyIn(root))
                    .orElse("check its disk and permissions; " + Remedies.CHECK_VOLUME)),
        e);
  }

  private static StoreStartException cannotOpen(
      StoreConfig config, String defaultMessage, IOException cause) {
    if (FailureKind.of(cause, Layout.root(config)) != FailureKind.OTHER_IO) {
      return StartFailures.explain(config, cause);
    }
    return new StoreStartException(
        cause instanceof Volume.UnsupportedException ? reason(cause) : defaultMessage, cause);
  }

  static StoreStartException inUse(Path root) {
    return new StoreStartException(
        "data directory %s is in use by another node: stop that node, or configure another directory if this is a different member"
            .formatted(root),
        null);
  }

  /** Appends the cause and the remedy to the description of a failed operation. */
  static String explain(Path root, String what, Throwable cause) {
    if (cause instanceof UnreadableEntryException unreadable) {
      // The entry passed Ratis' checksum, so the disk is not the cause.
      return what + ": " + unreadable.getMessage();
    }
    Throwable rootCause = Throwables.getRootCause(cause);
    String remedy =
        switch (FailureKind.of(cause, root)) {
          case NO_FILE_DESCRIPTORS -> ": " + FileDescriptors.EXHAUSTED;
          case DISK_FULL ->
              ": the disk of %s is full; free some space and start this node again".formatted(root);
          case NO_SPACE_REPORTED -> ": " + StartFailures.noSpaceReported(root);
          case LINKAGE -> ": " + StartFailures.CHECK_DEPENDENCIES;
          case CORRUPT_TABLE ->
              ": check the disk of %s; its table is damaged: %s"
                  .formatted(root, TableRemedy.of(root));
          case CORRUPT_LOG ->
              ": check the disk of %s; its log is damaged: %s"
                  .formatted(root, Remedies.lostState(root));
          case OTHER_IO ->
              ": fix this I/O error in %s and start this node again".formatted(root)
                  + StartFailures.accessRemedy(rootCause).map(how -> ": " + how).orElse("");
          case INTERRUPTED, UNKNOWN -> "";
        };
    return what + " (" + reason(rootCause) + ")" + remedy;
  }

  private static String reason(Throwable e) {
    if (e instanceof AccessDeniedException denied) {
      return "access denied to " + denied.getFile(); // getMessage() is only the path
    } else if (e instanceof FileAlreadyExistsException file) {
      return file.getFile() + " is a file";
    } else if (e instanceof NoSuchFileException missing) {
      return missing.getFile() + " does not exist";
    }
    String message = e.getMessage();
    return message == null || e instanceof Error ? e.toString() : message;
  }
}
