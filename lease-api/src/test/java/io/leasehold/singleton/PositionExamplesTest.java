package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Checkpoint;
import io.leasehold.SavedCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Runs the examples of checkpoints.md. Their leases use virtual time, and their tasks real threads.
 */
final class PositionExamplesTest extends OperatedJobBase {

  private static final int PAGES = 1_000;

  private final List<String> forwardedAfter = new CopyOnWriteArrayList<>();
  private final List<Integer> imported = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> disturbed = new CompletableFuture<>();
  private volatile int blockedPage = -1;

  private SingletonTask poll() {
    SingletonTask poll =
        context -> {
          Checkpoint position = context.checkpoint();
          String lastId = position.read().map(SavedCheckpoint::text).orElse("");
          position.save(forwardOrdersAfter(lastId)); // returns the new last id
        };
    return poll;
  }

  private Singleton hourlyImport(String node) {
    return builder(node)
        .timer(cluster.timer(node))
        .every(Duration.ofHours(1))
        .atLeastOnce()
        .shutdownGrace(Duration.ZERO)
        .interruptOnCancel(false) // a stop waits for the current page
        .build(context -> {
          String tick = context.tickTime() + " ";
          String saved = context.checkpoint().read().map(SavedCheckpoint::text).orElse("");
          int page = saved.startsWith(tick) ? Integer.parseInt(saved.substring(tick.length())) : 0;
          while (context.checkAlive() && importPage(page)) { // false after the last page
            context.checkpoint().save(tick + ++page);
          }
          if (context.checkAlive()) {
            context.checkpoint().delete();
          }
        });
  }

  private String forwardOrdersAfter(String id) {
    forwardedAfter.add(id);
    return "id" + forwardedAfter.size();
  }

  private boolean importPage(int page) {
    if (page == PAGES) {
      return false;
    }
    imported.add(page);
    if (page == blockedPage) {
      blockedPage = -1;
      disturbed.join();
    }
    return true;
  }

  private Singleton startImport(String node) {
    Singleton job = hourlyImport(node);
    job.start();
    return job;
  }

  private void advanceUntil(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(ofMinutes(1))
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .until(() -> {
          time.advance(ofSeconds(1));
          return condition.call();
        });
  }

  private void awaitSuccessAndStop(Singleton holder) {
    advanceUntil(() -> holder.statistics().lastSuccess().isPresent());
    advanceUntil(holder.shutdown().toCompletableFuture()::isDone);
  }

  @Test
  void pageShowsTheTestedSource() throws IOException {
    String source =
        Files.readString(Path.of("src/test/java/io/leasehold/singleton/PositionExamplesTest.java"));
    assertThat(
            Pattern.compile("(?m)^ *((?:SingletonTask |\\.every\\()[^`]+)```")
                .matcher(Files.readString(Path.of("../docs/checkpoints.md")))
                .results())
        .hasSize(2)
        .allSatisfy(code -> assertThat(source).containsIgnoringWhitespaces(code.group(1)));
  }

  @Test
  void pollerContinuesAfterItsLastIdOnAnotherInstance() {
    for (String node : List.of("a", "b", "c")) {
      Singleton poller = builder(node).every(ofDays(1)).start(poll());
      advanceUntil(() -> poller.statistics().finishedRuns() == 1);
      advanceUntil(poller.shutdown().toCompletableFuture()::isDone);
      time.advance(ofDays(1));
    }
    assertThat(forwardedAfter).containsExactly("", "id1", "id2");
  }

  @Test
  void importRepeatsNoPageAtADeploymentAndLogsNoWarning() {
    blockedPage = 400;
    Singleton old = startImport("a");
    advanceUntil(() -> imported.contains(400));
    Singleton next = startImport("b");
    var stopped = old.shutdown().toCompletableFuture();
    time.advance(ofSeconds(1));
    disturbed.complete(null);
    advanceUntil(stopped::isDone);
    assertThat(old.statistics().lastSuccess()).isEmpty();
    awaitSuccessAndStop(next);

    assertThat(imported).isEqualTo(IntStream.range(0, PAGES).boxed().toList());
    assertThat(log.messages()).isEmpty();
    assertThat(stored("/position")).isEmpty();
  }

  @Test
  void importRepeatsOnePageAtACrash() {
    ttl = ofSeconds(10);
    blockedPage = 400;
    startImport("a");
    advanceUntil(() -> imported.contains(400));
    Singleton next = startImport("b");
    cluster.crash("a");
    try {
      awaitSuccessAndStop(next);
    } finally {
      disturbed.complete(null);
    }

    assertThat(imported)
        .isEqualTo(
            IntStream.concat(IntStream.rangeClosed(0, 400), IntStream.range(400, PAGES))
                .boxed()
                .toList());
  }

  @Test
  void importIgnoresThePositionOfAnotherTick() {
    write("/position", "1969-01-01T00:00:00Z 700");
    awaitSuccessAndStop(startImport("a"));
    assertThat(imported).hasSize(PAGES);
  }
}
