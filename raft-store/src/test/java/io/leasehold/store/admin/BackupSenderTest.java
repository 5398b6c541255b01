package io.leasehold.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.codec.proto.AdminProtos.AdminRequest;
import io.leasehold.store.codec.proto.AdminProtos.AdminResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupSenderTest {

  private static final int SIZE = 2 * AdminProtocol.CHUNK_BYTES + 1;

  @TempDir private Path directory;

  private final List<AdminResponse> received = new CopyOnWriteArrayList<>();
  private final BackupSender sender = new BackupSender("n1", () -> directory.resolve("spool"));

  @Test
  void sendsTheHeaderAndThenTheFileInChunks() {
    AdminResponse last = sender.send(new Source(), (next, timeout) -> received.add(next)).join();

    assertThat(last).isEqualTo(AdminResponse.getDefaultInstance());
    assertThat(received.get(0).getBackup().getBytes()).isEqualTo(SIZE);
    assertThat(received.subList(1, received.size()))
        .extracting(each -> each.getChunk().size())
        .containsExactly(AdminProtocol.CHUNK_BYTES, AdminProtocol.CHUNK_BYTES, 1);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void stalledClientBlocksOthersOnlyUntilItTimesOut() {
    CountDownLatch timedOut = new CountDownLatch(1);
    CompletableFuture<AdminResponse> stalled =
        sender.send(
            new Source(),
            (next, timeout) -> {
              timedOut.await();
              return false;
            });

    AdminResponse second = sender.send(new Source(), (next, timeout) -> true).join();
    timedOut.countDown();

    assertThat(second.getFailure().getMessage()).contains("already sending a backup");
    assertThat(stalled.join().getFailure().getMessage()).contains("read nothing");
    assertThat(directory).isEmptyDirectory();
    assertThat(sender.send(new Source(), (next, timeout) -> true).join().hasFailure()).isFalse();
  }

  @Test
  void reportsAnUnwritableDataDirectory() {
    BackupSender broken =
        new BackupSender(
            "n1",
            () -> {
              throw new IOException("No space left on device");
            });

    AdminResponse last = broken.send(new Source(), (next, timeout) -> received.add(next)).join();

    assertThat(last.getFailure().getMessage()).contains("No space left", "another member");
    assertThat(received).isEmpty();
  }

  private static final class Source implements AdminEndpoint {

    @Override
    public CompletableFuture<AdminResponse> call(AdminRequest request) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<AdminResponse> backup(Path file, BiConsumer<Long, Long> progress) {
      try {
        Files.write(file, new byte[SIZE]);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return CompletableFuture.completedFuture(
          AdminResponse.newBuilder()
              .setBackup(AdminResponse.Backup.newBuilder().setBytes(SIZE))
              .build());
    }
  }
}
