package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Checkpoint;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    LeaseProvider leases = provider(node);
    return Singleton.builder(leases, LeaseSettings.of(name, node, ttl))
        .timer(cluster.timer(node))
        .clock(this::now)
        .every(Duration.ofHours(1))
        .atLeastOnce()
        .shutdownGrace(Duration.ZERO)
        .interruptOnCancel(false) // a stop waits for the current page
        .build(context -> {
          var job = Jobs.of(leases).list(name).toCompletableFuture().join().getFirst();
          String run = context.tickTime() + " " + job.lastSuccess() + " ";
          String saved = context.checkpoint().read().map(SavedCheckpoint::text).orElse("");
          int page = saved.startsWith(run) ? Integer.parseInt(saved.substring(run.length())) : 0;
          while (context.checkAlive() && importPage(page)) { // false after the last page
            context.checkpoint().save(run + ++page);
          }
        });
  }

  private String forwardOrdersAfter(String id) {
    forwardedAfter.add(id);
    return "id" + forwardedAfter.size();
  }

  private boolean importPage(int page) {
    if (page < PAGES) {
      imported.add(page);
    }
    if (page == blockedPage) {
      blockedPage = -1;
      disturbed.join();
    }
    return page < PAGES;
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
        .map(code -> code.group(1).replace("\"import\"", "name"))
        .allSatisfy(code -> assertThat(source).containsIgnoringWhitespaces(code));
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

  @ParameterizedTest
  @ValueSource(ints = {400, PAGES})
  void importRepeatsNoPageAtADeploymentAndLogsNoWarning(int page) {
    blockedPage = page;
    Singleton old = startImport("a");
    advanceUntil(() -> blockedPage < 0);
    Singleton next = startImport("b");
    var stopped = old.shutdown().toCompletableFuture();
    time.advance(ofSeconds(1));
    disturbed.complete(null);
    advanceUntil(stopped::isDone);
    assertThat(old.statistics().lastSuccess()).isEmpty();
    awaitSuccessAndStop(next);

    assertThat(imported).isEqualTo(IntStream.range(0, PAGES).boxed().toList());
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void importRepeatsNoPageIfItsSuccessIsNotSaved(boolean crashes) {
    ttl = ofSeconds(10);
    blockedPage = PAGES;
    startImport("a");
    advanceUntil(() -> blockedPage < 0);
    Singleton next = startImport("b");
    AtomicBoolean savesSuccess = new AtomicBoolean();
    store.replace(
        "Checkpoint.saveAsync",
        _ -> {
          savesSuccess.set(true);
          return new CompletableFuture<Void>().minimalCompletionStage();
        });
    disturbed.complete(null);
    advanceUntil(savesSuccess::get);
    if (crashes) {
      cluster.crash("a");
    } else {
      cluster.disconnect("a");
    }
    store.heal();
    awaitSuccessAndStop(next);

    assertThat(imported.size()).isEqualTo(PAGES);
  }

  @Test
  void eachRequestedRunOfTheSameTickImportsAgain() {
    Singleton holder = startImport("a");
    advanceUntil(() -> holder.statistics().lastSuccess().isPresent());
    for (int runs = 2; runs <= 3; runs++) {
      var before = holder.statistics().lastSuccess();
      time.advance(ofSeconds(1));
      var requested = jobs.run(name, origin).toCompletableFuture();
      advanceUntil(requested::isDone);
      assertThat(requested).isCompleted();
      advanceUntil(() -> !holder.statistics().lastSuccess().equals(before));
      assertThat(imported.size()).isEqualTo(runs * PAGES);
    }
    awaitSuccessAndStop(holder);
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
    write("/position", "1969-01-01T00:00:00Z Optional.empty 700");
    awaitSuccessAndStop(startImport("a"));
    assertThat(imported).hasSize(PAGES);
  }
}
