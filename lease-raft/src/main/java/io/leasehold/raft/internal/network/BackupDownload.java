package io.leasehold.raft.internal.network;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Receives a backup into a file, which appears only once it is complete. Blocks. */
final class BackupDownload implements AutoCloseable {

  /** Allows for the member to copy and verify its table before it sends anything. */
  private static final Duration SILENCE_MAX = Duration.ofMinutes(5);

  private final Path file;
  private final Path unfinished;
  private final BiConsumer<Long, Long> progress;

  /** Responses, and at the end a failure. Holds two at most, because one is requested at a time. */
  private final BlockingQueue<AdminResponse> received = new LinkedBlockingQueue<>();

  /** Checks that the file can be created, before any member does work. */
  BackupDownload(Path file, BiConsumer<Long, Long> progress) throws IOException {
    this.file = file;
    this.progress = progress;
    if (Files.exists(file)) {
      throw new IOException(file + " already exists; choose a new file");
    }
    try {
      this.unfinished = PlatformFiles.CURRENT.createBeside(file);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /** Returns the backup's description, or a failure. */
  AdminResponse run(Channel member, AdminRequest request) throws IOException, InterruptedException {
    ClientCall<AdminRequest, AdminResponse> call = start(member, request);
    AdminResponse header = next(call);
    if (header.hasFailure()) {
      return header;
    }
    long total = header.getBackup().getBytes();
    try {
      try (OutputStream out = Files.newOutputStream(unfinished)) {
        long written = 0;
        while (written < total) {
          progress.accept(written, total);
          AdminResponse chunk = next(call);
          if (chunk.hasFailure()) {
            return chunk;
          }
          chunk.getChunk().writeTo(out);
          written += chunk.getChunk().size();
        }
      }
      progress.accept(total, total);
      PlatformFiles.CURRENT.force(unfinished);
      PlatformFiles.CURRENT.publish(unfinished, file);
    } catch (IOException e) {
      throw unwritable(e);
    }
    return header;
  }

  private ClientCall<AdminRequest, AdminResponse> start(Channel member, AdminRequest request) {
    ClientCall<AdminRequest, AdminResponse> call =
        member.newCall(AdminProtocol.CALL, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(AdminResponse response) {
            received.add(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            received.add(incomplete(ConnectFailures.detail(status)));
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    return call;
  }

  private AdminResponse next(ClientCall<AdminRequest, AdminResponse> call)
      throws InterruptedException {
    call.request(1);
    AdminResponse next = received.poll(SILENCE_MAX.toNanos(), TimeUnit.NANOSECONDS);
    return next == null
        ? incomplete("the member sent nothing for " + DurationText.of(SILENCE_MAX))
        : next;
  }

  private static AdminResponse incomplete(String why) {
    return AdminCodec.rejection(
        Failure.Code.UNAVAILABLE,
        "the transfer of the backup ended early (%s), and no file was saved; retry".formatted(why));
  }

  private IOException unwritable(IOException cause) {
    return new IOException(
        "%s cannot be written (%s); check its directory and the free space".formatted(file, cause),
        cause);
  }

  @Override
  public void close() throws IOException {
    PlatformFiles.CURRENT.deleteIfExists(unfinished);
  }
}
