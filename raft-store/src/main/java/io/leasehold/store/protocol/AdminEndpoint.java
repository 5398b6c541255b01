package io.leasehold.store.protocol;

import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Executes administrative requests, in this process or through a client port. Its stages report
 * failures as responses. Thread-safe.
 */
public interface AdminEndpoint {

  /** Executes any request but a backup. */
  CompletableFuture<AdminResponse> call(AdminRequest request);

  /**
   * Saves a backup to a new file.
   *
   * @param progress receives the bytes written and the size of the file
   */
  CompletableFuture<AdminResponse> backup(Path file, BiConsumer<Long, Long> progress);
}
