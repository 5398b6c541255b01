package io.leasehold.server.http;

import io.leasehold.store.BackupReport;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes a backup from the {@link BackupSender} to an HTTP client. The last chunk is held back
 * until the sender has deleted its copy and passed on the turn. Confined to the event loop, except
 * for {@link #send}.
 */
final class BackupResponse implements BackupSender.Receiver {

  private static final QueuedLogger LOG = QueuedLogger.of(BackupResponse.class);

  private final Exchange exchange;
  private final BlockingQueue<Boolean> written = new LinkedBlockingQueue<>();
  private Buffer heldBack = Buffer.buffer();

  BackupResponse(Exchange exchange) {
    this.exchange = exchange;
    exchange.whenGone(() -> written.add(false));
  }

  @Override
  public boolean send(AdminResponse part, Duration timeout) throws InterruptedException {
    exchange.onSuccess(CompletableFuture.completedFuture(part), this::write);
    return Boolean.TRUE.equals(written.poll(timeout.toNanos(), TimeUnit.NANOSECONDS));
  }

  @Override
  public void whenGone(Runnable task) {
    exchange.whenGone(task);
  }

  private void write(AdminResponse part) {
    if (exchange.isDisconnected()) {
      return;
    }
    if (part.hasBackup()) {
      putHeaders(AdminCodec.backup(part.getBackup()), part.getBackup().getBytes());
    }
    var _ =
        exchange.response().write(heldBack).onComplete(result -> written.add(result.succeeded()));
    heldBack = Buffer.buffer(part.getChunk().toByteArray());
  }

  private void putHeaders(BackupReport report, long bytes) {
    exchange
        .response()
        .putHeader("Content-Type", "application/zip")
        .putHeader("Content-Length", Long.toString(bytes))
        .putHeader("Cache-Control", "no-store")
        .putHeader("Leasehold-Backup-Leases", Long.toString(report.leases()))
        .putHeader("Leasehold-Backup-Index", Long.toString(report.index()))
        .putHeader(
            "Leasehold-Backup-Majority-Confirmed", Boolean.toString(report.majorityConfirmed()));
  }

  /**
   * Ends the response with the sender's outcome. After the headers, only a short body can signal a
   * failure.
   */
  void finish(@Nullable AdminResponse last, @Nullable Throwable failure) {
    if (exchange.isDisconnected()) {
      return;
    }
    if (last != null && !last.hasFailure()) {
      var _ = exchange.response().end(heldBack);
      return;
    }
    Refusal error =
        last == null
            ? Refusal.of(Refusal.missing(failure))
            : Refusal.unavailable(last.getFailure().getMessage());
    if (exchange.response().headWritten()) {
      LOG.warn(
          "aborted the backup for HTTP client {}: {}",
          exchange.remoteAddress(),
          error.getMessage());
      exchange.abort();
    } else {
      exchange.refuse(error);
    }
  }
}
