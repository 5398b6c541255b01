package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.time.VirtualTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Polling files for changes on a background thread. */
@SuppressWarnings("NullAway.Init") // initialized in @BeforeEach
final class FileWatchTest {

  private static final String THREAD = "leasehold-watched-tls";
  private static final Duration LIMIT = Duration.ofSeconds(10);

  @TempDir Path folder;
  private final VirtualTime time = new VirtualTime();
  private final AtomicInteger changes = new AtomicInteger();
  private Path file;
  @AutoClose private FileWatch watch;

  @BeforeEach
  void watch() throws Exception {
    file = Files.writeString(folder.resolve("watched"), "1");
    watch = new FileWatch(THREAD, List.of(file, folder.resolve("missing")), time);
  }

  private static boolean isRunning() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals(THREAD) && thread.isDaemon());
  }

  @Test
  void eachChangeIsReportedOnce() throws Exception {
    watch.start(changes::incrementAndGet);
    Files.writeString(file, "12");
    await("the change is seen").atMost(LIMIT).until(() -> changes.get() == 1);
    Files.delete(file);
    await("the deletion is seen").atMost(LIMIT).until(() -> changes.get() == 2);

    Files.writeString(folder.resolve("other"), "any");

    await("no further change is reported")
        .during(Duration.ofMillis(500))
        .atMost(LIMIT)
        .until(() -> changes.get() == 2);
  }

  @Test
  void pollingContinuesAfterACallbackFails() throws Exception {
    watch.start(() -> {
      if (changes.incrementAndGet() == 1) {
        throw new IllegalStateException("cannot be used");
      }
    });
    Files.writeString(file, "12");
    await("the change is seen").atMost(LIMIT).until(() -> changes.get() == 1);

    Files.writeString(file, "123");

    await("the next change is seen").atMost(LIMIT).until(() -> changes.get() == 2);
  }

  @Test
  void pollLongerThanTenSecondsIsReportedAsStalledUntilItEnds() throws Exception {
    CountDownLatch ends = new CountDownLatch(1);
    watch.start(() -> {
      changes.incrementAndGet();
      awaitEnd(ends);
    });
    Files.writeString(file, "12");
    await("the callback is running").atMost(LIMIT).until(() -> changes.get() == 1);

    time.advance(Duration.ofSeconds(10));
    assertThat(watch.isStalled()).isFalse();
    time.advance(Duration.ofMillis(1));
    assertThat(watch.isStalled()).isTrue();

    ends.countDown();
    await("the stall has ended").atMost(LIMIT).until(() -> !watch.isStalled());
  }

  private static void awaitEnd(CountDownLatch ends) {
    try {
      ends.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void closeStopsThePollingThread() {
    watch.start(changes::incrementAndGet);
    assertThat(isRunning()).isTrue();

    watch.close();

    await("the thread has ended").atMost(LIMIT).until(() -> !isRunning());
  }

  @Test
  void anInterruptDoesNotEndTheWatch(@TempDir Path directory) throws Exception {
    Path watched = directory.resolve("watched");
    Semaphore changes = new Semaphore(0);
    try (FileWatch interrupted = new FileWatch("interrupted", List.of(watched), () -> 0)) {
      interrupted.start(() -> {
        Thread.currentThread().interrupt();
        changes.release();
      });
      Files.createFile(watched);
      assertThat(changes.tryAcquire(30, TimeUnit.SECONDS)).isTrue();

      Files.delete(watched);

      assertThat(changes.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    }
  }
}
