package io.leasehold.fencing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writers of a {@link FencedFile} in different processes. */
@Timeout(180)
final class FencedFileProcessesIT {

  private static final int UPDATES = 100;

  private final List<Process> children = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stopChildren() throws InterruptedException {
    for (Process child : children) {
      child.destroyForcibly().waitFor();
    }
  }

  @Test
  void twoProcessesWithAThreadForEachOfTwoFilesCompleteEveryUpdate() throws Exception {
    Process child = start("both");

    proceed(child);
    updateBothFiles(directory);

    assertThat(child.waitFor()).isZero();
    assertThat(text("a")).hasSize(2 * UPDATES);
    assertThat(text("b")).hasSize(2 * UPDATES);
  }

  @Test
  void waitingProcessWritesBeforeTheCurrentWriterWritesAgain() throws Exception {
    Process child = start("twice");
    FutureTask<Void> write = new FutureTask<>(() -> append(directory.resolve("a"), 'p'));
    awaitWaiting(write);

    proceed(child);

    write.get();
    assertThat(child.waitFor()).isZero();
    assertThat(text("a")).isEqualTo("cpc");
  }

  @Test
  void writerWaitsInterruptiblyForAnEarlierRelease() throws Exception {
    Process child = start("released");
    FutureTask<Void> interrupted = new FutureTask<>(() -> append(directory.resolve("a"), 'i'));
    awaitWaiting(interrupted).interrupt();
    assertThatThrownBy(interrupted::get).hasCauseInstanceOf(FileLockInterruptionException.class);
    FutureTask<Void> write = new FutureTask<>(() -> append(directory.resolve("a"), 'p'));
    awaitWaiting(write);
    assertThat(directory.resolve("a")).doesNotExist();

    proceed(child);

    write.get();
    assertThat(text("a")).isEqualTo("p");
  }

  @Test
  void writerExcludesTheLockOfAnEarlierRelease() throws Exception {
    start("twice");

    try (FileChannel lockFile = FileChannel.open(directory.resolve("a.lock"), WRITE)) {
      assertThat(lockFile.tryLock()).isNull();
    }
  }

  private static Thread awaitWaiting(Runnable write) {
    Thread thread = new Thread(write, "writer");
    thread.start();
    await().forever().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return thread;
  }

  private String text(String name) throws IOException {
    return new String(new FencedFile(directory.resolve(name)).read().orElseThrow(), UTF_8);
  }

  /** Starts {@link #main}, and returns once it has reached {@link #pause}. */
  private Process start(String mode) throws IOException {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                mode,
                directory.toString())
            .redirectError(Redirect.INHERIT)
            .start();
    children.add(child);
    assertThat(child.getInputStream().read()).isNotNegative();
    return child;
  }

  private static void proceed(Process child) throws IOException {
    child.getOutputStream().close();
  }

  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[1]);
    switch (args[0]) {
      case "both" -> {
        pause();
        updateBothFiles(directory);
      }
      case "twice" -> {
        new FencedFile(directory.resolve("a"))
            .update(
                1,
                _ -> {
                  pause();
                  return new byte[] {'c'};
                });
        append(directory.resolve("a"), 'c');
      }
      default -> {
        try (FileChannel lockFile = FileChannel.open(directory.resolve("a.lock"), CREATE, WRITE)) {
          var _ = lockFile.lock();
          pause();
        }
      }
    }
  }

  private static void pause() {
    System.out.println();
    try {
      var _ = System.in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void updateBothFiles(Path directory) throws Exception {
    List<FutureTask<Void>> writers = new ArrayList<>();
    for (String name : List.of("a", "b")) {
      Callable<Void> updates =
          () -> {
            for (int i = 0; i < UPDATES; i++) {
              append(directory.resolve(name), 'x');
            }
            return null;
          };
      FutureTask<Void> writer = new FutureTask<>(updates);
      writers.add(writer);
      new Thread(writer, "writer-" + name).start();
    }
    for (FutureTask<Void> writer : writers) {
      writer.get();
    }
  }

  private static Void append(Path file, char letter) throws IOException {
    new FencedFile(file)
        .update(
            1,
            data -> {
              byte[] longer = Arrays.copyOf(data, data.length + 1);
              longer[data.length] = (byte) letter;
              return longer;
            });
    return null;
  }
}
