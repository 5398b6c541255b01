package io.leasehold.server.cli;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hidden directory that is deleted on close, or when a signal ends the JVM. After a SIGKILL, a
 * later command deletes it. Thread-safe.
 */
final class ScratchDirectory implements AutoCloseable {
  /** A directory with a later change may belong to a running command. */
  static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  private static final String PREFIX = ".leasehold-";
  private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "\\d+");
  private static final int DELETE_ATTEMPTS = 10;

  private final Thread hook = new Thread(this::delete, "leasehold-scratch");
  private @Nullable Path directory;

  /**
   * Creates the directory. Synchronized, so that the shutdown hook cannot run before the directory
   * exists and leave it behind.
   */
  synchronized Path createIn(Path parent) throws IOException {
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      directory = Files.createTempDirectory(parent, PREFIX);
    } catch (IOException e) {
      throw new IOException("cannot create a temporary directory in " + parent, e);
    }
    deleteAbandonedBeside(directory);
    return directory;
  }

  private static void deleteAbandonedBeside(Path own) {
    try (Stream<Path> siblings = Files.list(own.resolveSibling("."))) {
      siblings.filter(ScratchDirectory::hasScratchName).forEach(it -> deleteIfAbandoned(it, own));
    } catch (IOException | UncheckedIOException _) {
      // A directory for backups need not be readable.
    }
  }

  /** Ages are relative to the new directory, because a file server has its own clock. */
  private static void deleteIfAbandoned(Path other, Path own) {
    try (Stream<Path> tree = Files.walk(other)) {
      long limit = own.toFile().lastModified() - ABANDONED_AFTER.toMillis();
      if (Files.isDirectory(other, NOFOLLOW_LINKS)
          && Files.getOwner(other).equals(Files.getOwner(own))
          && tree.allMatch(each -> each.toFile().lastModified() < limit)) {
        PlatformFiles.CURRENT.deleteTree(other);
      }
    } catch (IOException | UncheckedIOException _) {
      // It belongs to another user, or another command is deleting it.
    }
  }

  private static boolean hasScratchName(Path path) {
    return NAME.matcher(String.valueOf(path.getFileName())).matches();
  }

  /** Retries, because the command keeps creating and deleting files during a shutdown. */
  private synchronized void delete() {
    for (int attempt = 1;
        attempt <= DELETE_ATTEMPTS && directory != null && Files.exists(directory);
        attempt++) {
      try {
        PlatformFiles.CURRENT.deleteTree(directory);
      } catch (IOException e) {
        if (attempt == DELETE_ATTEMPTS) {
          QueuedLogger.of(ScratchDirectory.class)
              .error("Cannot delete {} ({}); delete it manually", directory, e.toString());
          LogQueue.SHARED.flush(); // The JVM may halt as soon as the hook returns.
        }
      }
    }
  }

  @Override
  public void close() {
    delete();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The JVM is already shutting down.
    }
  }
}
