package io.leasehold.server.node;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Creates a file when the node first serves. The systemd unit waits for the file, and removes it
 * when the process exits. Java lacks the Unix datagram sockets that sd_notify needs.
 */
final class ReadyFile {

  static final String VARIABLE = "READY_FILE_LEASEHOLD";

  private static final QueuedLogger LOG = QueuedLogger.of(ReadyFile.class);
  private static final Duration POLL = Duration.ofMillis(200);

  private ReadyFile() {}

  /** Starts to poll in the background, if the environment names a file. */
  static void createIfRequested(Backend backend) {
    String file = System.getenv(VARIABLE);
    if (file != null && !file.isEmpty()) {
      Executor delayed = Threads.after(POLL, "ready-file");
      createOnceServing(Path.of(file), backend::serves, delayed);
    }
  }

  /** Runs one check at a time on the executor, until one passes. */
  static void createOnceServing(
      Path file, Supplier<CompletionStage<Boolean>> check, Executor delayed) {
    var _ =
        CompletableFuture.supplyAsync(check, delayed)
            .thenCompose(result -> result)
            .exceptionally(_ -> false)
            .thenAccept(serves -> {
              if (serves) {
                delayed.execute(() -> create(file));
              } else {
                createOnceServing(file, check, delayed);
              }
            });
  }

  private static void create(Path file) {
    try {
      Files.writeString(file, "");
    } catch (IOException e) {
      LOG.warn(
          "cannot create the ready file: {}; set {} to a writable path", e.toString(), VARIABLE);
    }
  }
}
