package io.leasehold.internal.concurrent;

import static io.leasehold.internal.concurrent.LogQueue.LINES_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The clock moves only when a test moves it, so a flush otherwise waits for every line. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LogQueueTest {

  private final AtomicLong nanos = new AtomicLong();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<Thread> writers = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final LogQueue queue = new LogQueue(nanos::get, this::newThread);
  private volatile boolean outOfThreads;

  private Thread newThread(Runnable task) {
    if (outOfThreads) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    Thread writer = Threads.daemon("writer", task);
    writers.add(writer);
    return writer;
  }

  @AfterEach
  void unblock() {
    unblocked.complete(null);
  }

  @Test
  void blockedAppenderBlocksNoCallerAndLinesKeepTheirOrder() {
    block();
    numbers(100).forEach(this::add);
    assertThat(log).isEmpty();

    drain();

    assertThat(log).startsWith("blocked").endsWith(numbers(100).toArray(String[]::new));
    assertThat(log).hasSize(101);
    assertThat(queue.dropped()).isZero();
  }

  @Test
  void queueIsBlockedOnlyWhileALineHasTakenFiveSeconds() {
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    block();
    nanos.addAndGet(Duration.ofMillis(4_999).toNanos());
    assertThat(queue.isBlocked()).isFalse();
    nanos.addAndGet(Duration.ofMillis(1).toNanos());
    assertThat(queue.isBlocked()).isTrue();

    unblocked.complete(null);
    await().until(() -> !queue.isBlocked());
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(queue.isBlocked()).isFalse();
  }

  @Test
  void linesBeyondTheLimitAreCountedAndReportedOnceWhereTheyAreMissing() {
    block();
    numbers(LINES_MAX + 9).forEach(this::add);
    queue.addUndroppable(line("audit"));
    assertThat(queue.dropped()).isEqualTo(10);

    drain();
    add("next");
    queue.flush();

    List<String> expected = new ArrayList<>(List.of("blocked"));
    expected.addAll(numbers(LINES_MAX - 1));
    expected.addAll(List.of("Log lines dropped: 10", "audit", "next"));
    assertThat(log).isEqualTo(expected);
    assertThat(queue.dropped()).isEqualTo(10);
  }

  @Test
  void undroppableLinesHaveRoomOfTheirOwnAndAreKeptEvenBeyondIt() {
    block();
    numbers(3 * LINES_MAX).forEach(this::add);
    numbers(LINES_MAX - 1).forEach(_ -> queue.addUndroppable(line("audit")));
    assertThat(queue.isBacklogged()).isFalse();
    queue.addUndroppable(line("audit"));
    assertThat(queue.isBacklogged()).isTrue();
    queue.addUndroppable(line("audit"));

    drain();

    assertThat(log).filteredOn("audit"::equals).hasSize(LINES_MAX + 1);
    assertThat(queue.isBacklogged()).isFalse();
  }

  @Test
  void lineSaysHowLateItIsFromOneSecondOn() {
    block();
    add("late");
    advance(Duration.ofMillis(1));
    add("in time");
    advance(Duration.ofMillis(999));

    drain();

    assertThat(log).containsExactly("blocked", "late (logged 1000 ms late)", "in time");
  }

  @Test
  void writerCarriesTheNameOfTheThreadThatLogged() {
    queue.add(line("line", () -> log.add(Thread.currentThread().getName())));
    queue.flush();

    assertThat(log).startsWith("leasehold-log/" + Thread.currentThread().getName());
  }

  @Test
  void writerRunsUntilTheLastUserClosesAndHasWrittenEverythingByThen() throws Exception {
    Subscription first = queue.open();
    Subscription second = queue.open();
    first.close();
    first.close();
    writers.getFirst().interrupt();
    outOfThreads = true;
    numbers(100).forEach(this::add);

    second.close();

    assertThat(log).isEqualTo(numbers(100));
    assertThat(writers).hasSize(1);
    writers.getFirst().join();
  }

  @Test
  void writerWithoutUsersEndsWhenIdleAndIsReplaced() throws Exception {
    add("first");
    writers.get(0).join();
    add("second");
    writers.get(1).join();

    assertThat(log).containsExactly("first", "second");
  }

  @Test
  void closeGivesUpOnBlockedAppenderAndLaterClosesDoNotWaitAgain() throws Exception {
    Subscription use = queue.open();
    block();
    Thread closer = Threads.daemon("closer", use::close);
    closer.start();
    await().until(() -> closer.getState() == Thread.State.TIMED_WAITING);

    advance(Duration.ofSeconds(2));
    closer.join();
    queue.open().close();

    assertThat(log).isEmpty();
  }

  @Test
  void flushWaitsDespiteAnInterruptAndPreservesIt() {
    block();
    Thread flusher = Thread.currentThread();
    Threads.daemon(
            "unblocker",
            () -> {
              await().until(() -> flusher.getState() == Thread.State.TIMED_WAITING);
              unblock();
            })
        .start();

    flusher.interrupt();
    queue.flush();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(log).containsExactly("blocked");
  }

  @Test
  void linesWaitWhileNoThreadCanStart() {
    outOfThreads = true;
    add("first");
    queue.open().close();
    assertThat(log).isEmpty();

    outOfThreads = false;
    add("second");
    queue.flush();

    assertThat(log).containsExactly("first", "second");
  }

  @Test
  void appenderThatThrowsCostsOnlyItsLine() {
    block();
    queue.add(
        line(
            "lost",
            () -> {
              throw new OutOfMemoryError("Java heap space");
            }));
    add("next");

    drain();

    assertThat(log).containsExactly("blocked", "next", "Log lines dropped: 1");
  }

  @Test
  void lineFromTheWriterItselfIsNotQueuedAgain() {
    block();
    queue.add(line("outer", () -> add("inner")));
    add("next");

    drain();

    assertThat(log).containsExactly("blocked", "inner", "outer", "next");
  }

  @Test
  void bypassWritesOnTheCallingThreadUntilItCloses() {
    Subscription bypass = queue.bypass();
    add("direct");
    assertThat(log).containsExactly("direct");
    assertThat(writers).isEmpty();

    bypass.close();
    add("queued");

    assertThat(writers).hasSize(1);
  }

  /** Returns once the writer is blocked in a line. */
  private void block() {
    CompletableFuture<Void> entered = new CompletableFuture<>();
    queue.add(
        line(
            "blocked",
            () -> {
              entered.complete(null);
              unblocked.join();
            }));
    entered.join();
  }

  private void drain() {
    unblock();
    queue.flush();
  }

  private void advance(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  private void add(String text) {
    queue.add(line(text));
  }

  private LogQueue.Line line(String text) {
    return line(text, () -> {});
  }

  private LogQueue.Line line(String text, Runnable beforeWrite) {
    return new LogQueue.Line() {
      @Override
      public void write(String note) {
        beforeWrite.run();
        log.add(text + note);
      }

      @Override
      public void report(String warning) {
        log.add(warning.substring(0, warning.indexOf(';')));
      }
    };
  }
}
