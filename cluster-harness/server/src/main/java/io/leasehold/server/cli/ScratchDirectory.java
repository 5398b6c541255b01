package io.leasehold.server.cli;

import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A hidden directory that is deleted on close, or when a signal ends the JVM. Thread-safe. */
final class ScratchDirectory implements AutoCloseable {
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
      directory = Files.createTempDirectory(parent, ".leasehold-");
    } catch (IOException e) {
      throw new IOException("cannot create a temporary directory in " + parent, e);
    }
    return directory;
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
