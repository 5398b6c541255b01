package io.leasehold.store.member.port.admin;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.BackupReport;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Streams backups to clients, one at a time and no faster than they read. The file is written to
 * the data directory first, because the temporary directory may be read-only. Thread-safe.
 */
public final class BackupSender {

  /** The transfer is aborted if the client reads nothing for this long. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

  /** The longest wait for earlier backups. It outlasts one stalled client. */
  private static final Duration WAIT_MAX = STALL_TIMEOUT.multipliedBy(2);

  private final String node;
  private final Scratch scratch;
  private final Duration stallTimeout;
  private final BackupQueue queue;

  /** Supplies paths in the data directory, whose files the next start deletes. */
  public interface Scratch {
    Path newPath() throws IOException;
  }

  /** A client's call. */
  public interface Receiver {

    /** Waits until the client can take a response; returns false if it has left or is stalled. */
    boolean send(AdminResponse response, Duration timeout) throws InterruptedException;

    /** Runs a task once the client has left, or immediately if it already has. */
    default void whenGone(Runnable task) {}
  }

  public BackupSender(String node, Scratch scratch) {
    this(node, scratch, STALL_TIMEOUT);
  }

  public BackupSender(String node, Scratch scratch, Duration stallTimeout) {
    this(node, scratch, stallTimeout, WAIT_MAX);
  }

  BackupSender(String node, Scratch scratch, Duration stallTimeout, Duration waitMax) {
    this.queue = new BackupQueue(waitMax);
    this.stallTimeout = stallTimeout;
    this.node = node;
    this.scratch = scratch;
  }

  /**
   * Creates a backup and streams it to the client. Completes with a failure response, which the
   * caller must send, or on success with a response without a body.
   */
  CompletableFuture<AdminResponse> send(AdminEndpoint source, Receiver client) {
    return start(file -> source.backup(file, (_, _) -> {}).join(), client);
  }

  /**
   * Like {@link #send}, for a function that writes the backup to a file. The returned future fails
   * if the function does.
   */
  public CompletableFuture<AdminResponse> sendFile(
      Function<Path, CompletionStage<?>> write, Receiver client) {
    return start(
        file -> {
          write.apply(file).toCompletableFuture().join();
          return header(file);
        },
        client);
  }

  /** Describes a backup file. */
  static AdminResponse header(Path file) {
    BackupReport report = BackupFile.report(file).orElseThrow();
    return AdminResponse.newBuilder()
        .setBackup(AdminCodec.toProto(report, file.toFile().length()))
        .build();
  }

  private CompletableFuture<AdminResponse> start(
      Function<Path, AdminResponse> source, Receiver client) {
    CompletableFuture<Boolean> turn = queue.enter();
    client.whenGone(() -> turn.complete(false));
    return turn.thenCompose(admitted ->
        admitted ? sendInTurn(source, client) : CompletableFuture.completedFuture(busy()));
  }

  private AdminResponse busy() {
    return AdminCodec.rejection(
        Failure.Code.LIMIT,
        "member %s is already sending a backup, and lets at most %s others wait for %s; retry later, or use another member"
            .formatted(node, BackupQueue.WAITING_MAX, DurationText.of(queue.waitMax())));
  }

  private CompletableFuture<AdminResponse> sendInTurn(
      Function<Path, AdminResponse> source, Receiver client) {
    return CompletableFuture.completedFuture(client)
        .thenApplyAsync(
            to -> sendNow(source, to),
            task -> Threads.daemon("leasehold-" + node + "-backup-sender", task).start())
        .whenComplete((_, _) -> queue.leave());
  }

  private AdminResponse sendNow(Function<Path, AdminResponse> source, Receiver client) {
    try {
      Path file = scratch.newPath();
      try {
        AdminResponse header = source.apply(file);
        return header.hasFailure() ? header : stream(header, file, client);
      } finally {
        PlatformFiles.CURRENT.deleteIfExists(file);
      }
    } catch (IOException | InterruptedException e) {
      return AdminCodec.rejection(
          Failure.Code.UNAVAILABLE,
          "member %s cannot send the backup (%s); check its disk, or use another member"
              .formatted(node, e));
    }
  }

  private AdminResponse stream(AdminResponse header, Path file, Receiver client)
      throws IOException, InterruptedException {
    try (InputStream in = Files.newInputStream(file)) {
      AdminResponse next = header;
      while (client.send(next, stallTimeout)) {
        byte[] chunk = in.readNBytes(AdminProtocol.CHUNK_BYTES);
        if (chunk.length == 0) {
          return AdminResponse.getDefaultInstance();
        }
        next = AdminResponse.newBuilder().setChunk(UnsafeByteOperations.unsafeWrap(chunk)).build();
      }
    }
    return AdminCodec.rejection(
        Failure.Code.UNAVAILABLE,
        "the client read nothing of the backup for " + DurationText.of(stallTimeout));
  }
}
