package io.leasehold.singleton;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a job logs about its attempts. */
final class AttemptLogTest extends JobTestBase {

  private @Nullable Exception failure = new IOException("no database");

  private Singleton startJob(Singleton.Builder builder) {
    return builder.startAsync(_ -> failure == null ? completedStage(null) : failedStage(failure));
  }

  private List<String> linesWith(String text) {
    return log.allLines().stream()
        .map(LogRecord::getMessage)
        .filter(it -> it.contains(text))
        .toList();
  }

  @Test
  void firstFailureANewClassAndTheSuccessHaveOneLineEachOnAnyInstance() {
    List.of("a", "b").forEach(node -> startJob(everyMinute(node).atLeastOnce()));
    time.advance(ofSeconds(10));
    assertThat(log.onlyMessage())
        .endsWith("(attempt 1; a retry is due within 1 s): java.io.IOException: no database");

    failure = new IllegalStateException("line 1\nline 2", new IOException("refused"));
    time.advance(ofSeconds(25));
    assertThat(log.messages())
        .hasSize(2)
        .last()
        .asString()
        .contains("line 2; caused by java.io.IOException: refused")
        .doesNotContain("\n");

    failure = null;
    time.advance(ofMinutes(3));
    assertThat(linesWith("succeeded")).singleElement().asString().contains("00:00:00Z (attempt");
    assertThat(linesWith("has ended")).isEmpty();
  }

  @Test
  void lastingFailureIsLoggedOnceMoreAfterADeployment() {
    Singleton replaced = startJob(everyMinute("a").atLeastOnce());
    time.advance(ofMinutes(20));
    assertThat(linesWith("no database")).hasSize(1);
    replaced.close();

    startJob(everyMinute("b").atLeastOnce());
    time.advance(ofMinutes(20));

    assertThat(linesWith("no database")).hasSize(2);
  }

  @Test
  void likeFailuresShareAStackTraceForTenMinutes() {
    startJob(everyMinute("a"));
    time.advance(ofMinutes(10));

    assertThat(log.messages()).hasSize(11).allMatch(it -> it.contains("no retry"));
    assertThat(linesWith("the stack trace was logged for " + name)).hasSize(9);
    assertThat(log.allLines()).filteredOn(it -> it.getThrown() != null).hasSize(2);
  }

  @Test
  void eachFailureOfARequestedRunIsLogged() {
    startJob(builder("a").every(ofMinutes(60)));
    time.runDue();
    for (int i = 0; i < 2; i++) {
      var _ = Jobs.of(cluster.node("operator")).run(name, Instant.EPOCH);
      time.advance(ofSeconds(5));
    }

    assertThat(linesWith("(a requested run; no retry): java.io.IOException")).hasSize(2);
  }

  @Test
  void repeatedTimeoutOfATickHasOneLine() {
    everyMinute("a")
        .atLeastOnce()
        .timeout(ofSeconds(1))
        .startAsync(context -> {
          var ended = new CompletableFuture<Void>();
          context.onCancel(() -> ended.complete(null));
          return ended;
        });
    time.advance(ofSeconds(30));

    assertThat(log.onlyMessage()).contains("exceeded its timeout");
  }

  @Test
  void nextTickComesFromTheRecord() {
    failure = null;
    Singleton first = startJob(everyMinute("a").atLeastOnce());
    time.advance(ofSeconds(1));
    first.close();
    time.advance(ofMinutes(5));
    startJob(everyMinute("b").atLeastOnce());
    time.runDue();

    assertThat(linesWith("its next tick is at"))
        .map(it -> it.substring(it.lastIndexOf('T')))
        .containsExactly("T00:00:00Z", "T00:01:00Z");
  }
}
