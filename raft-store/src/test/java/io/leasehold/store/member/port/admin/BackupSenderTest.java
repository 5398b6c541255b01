package io.leasehold.store.member.port.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupSenderTest {

  private static final int SIZE = 2 * AdminProtocol.CHUNK_BYTES + 1;

  @TempDir private Path directory;

  private final List<AdminResponse> received = new CopyOnWriteArrayList<>();
  private final CountDownLatch timedOut = new CountDownLatch(1);
  private final BackupSender sender = new BackupSender("n1", () -> directory.resolve("spool"));

  @Test
  void sendsTheHeaderAndThenTheFileInChunks() {
    AdminResponse last = sender.send(new Source(), (next, _) -> received.add(next)).join();

    assertThat(last).isEqualTo(AdminResponse.getDefaultInstance());
    assertThat(received.getFirst().getBackup().getBytes()).isEqualTo(SIZE);
    assertThat(received.subList(1, received.size()))
        .extracting(each -> each.getChunk().size())
        .containsExactly(AdminProtocol.CHUNK_BYTES, AdminProtocol.CHUNK_BYTES, 1);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void laterBackupsWaitInOrderUpToALimit() {
    var stalled = stall(sender);
    List<Integer> order = new CopyOnWriteArrayList<>();
    List<CompletableFuture<AdminResponse>> waiting =
        IntStream.range(0, BackupQueue.WAITING_MAX)
            .mapToObj(i -> sender.send(new Source(), (_, _) -> order.add(i)))
            .toList();

    AdminResponse surplus = sender.send(new Source(), (_, _) -> true).join();
    assertThat(surplus.getFailure().getMessage()).contains("already sending a backup");
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    timedOut.countDown();

    assertThat(stalled.join().getFailure().getMessage()).contains("read nothing");
    assertThat(waiting).noneMatch(each -> each.join().hasFailure());
    assertThat(order).isSorted();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void waitEndsAtItsLimitAndDoesNotBlockTheNextBackup() {
    Duration brief = Duration.ofMillis(1);
    BackupSender impatient = new BackupSender("n1", () -> directory.resolve("spool"), brief, brief);
    var stalled = stall(impatient);

    AdminResponse late = impatient.send(new Source(), (next, _) -> received.add(next)).join();
    timedOut.countDown();
    stalled.join();

    assertThat(late.getFailure().getMessage()).contains("already sending a backup", "1 ms");
    assertThat(impatient.send(new Source(), (_, _) -> true).join().hasFailure()).isFalse();
    assertThat(received).isEmpty();
  }

  @Test
  void waitersThatHaveLeftFreeTheirPlacesAndGetNoBackup() {
    var unusedStalled = stall(sender);
    List<Runnable> departures = new ArrayList<>();
    BackupSender.Receiver leaving =
        new BackupSender.Receiver() {
          @Override
          public boolean send(AdminResponse next, Duration timeout) {
            return received.add(next);
          }

          @Override
          public void whenGone(Runnable task) {
            departures.add(task);
          }
        };
    for (int i = 0; i < BackupQueue.WAITING_MAX; i++) {
      var _ = sender.send(new Source(), leaving);
    }
    departures.forEach(Runnable::run);

    var last = sender.send(new Source(), (_, _) -> true);
    timedOut.countDown();

    assertThat(last.join().hasFailure()).isFalse();
    assertThat(received).isEmpty();
  }

  /** Starts a backup whose client reads nothing until {@link #timedOut}. */
  private CompletableFuture<AdminResponse> stall(BackupSender busy) {
    return busy.send(
        new Source(),
        (_, _) -> {
          timedOut.await();
          return false;
        });
  }

  @Test
  void reportsAnUnwritableDataDirectory() {
    BackupSender broken =
        new BackupSender(
            "n1",
            () -> {
              throw new IOException("No space left on device");
            });

    AdminResponse last = broken.send(new Source(), (next, _) -> received.add(next)).join();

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
