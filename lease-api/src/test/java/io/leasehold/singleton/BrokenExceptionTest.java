package io.leasehold.singleton;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.partition.Partitions;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A task's exception overflows the stack in one of its methods. */
@ParameterizedClass
@ValueSource(strings = {"getMessage", "getCause", "toString"})
final class BrokenExceptionTest extends JobTestBase {

  private final String method;

  BrokenExceptionTest(String method) {
    this.method = method;
  }

  private static final class BrokenException extends RuntimeException {
    private final String method;

    BrokenException(String method) {
      this.method = method;
    }

    private void enter(String called) {
      if (method.equals(called)) {
        throw new StackOverflowError();
      }
    }

    @Override
    public String getMessage() {
      enter("getMessage");
      return "broken";
    }

    @Override
    public synchronized Throwable getCause() {
      enter("getCause");
      return null;
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // Applications do.
    public String toString() {
      enter("toString");
      return super.toString();
    }
  }

  @Test
  void tickFailsAndTheNextOneRuns() {
    SingletonStatistics statistics =
        everyMinute("a").startAsync(_ -> failedStage(new BrokenException(method))).statistics();

    time.advance(ofSeconds(130));

    assertThat(statistics.taskFailures()).isEqualTo(3);
    assertThat(statistics.failing()).isTrue();
    assertThat(log.messages())
        .anyMatch(it -> it.contains("failed in its tick of 1970-01-01T00:02"));
  }

  @Test
  void tickOnAThreadFailsAndTheNextOneRuns() {
    SingletonStatistics statistics =
        everyMinute("a")
            .threadFactory(body ->
                new Thread(body) {
                  @Override
                  public void start() {
                    body.run(); // Virtual time belongs to the test's thread.
                  }
                })
            .start(_ -> {
              throw new BrokenException(method);
            })
            .statistics();

    time.advance(ofSeconds(130));

    assertThat(statistics.taskFailures()).isEqualTo(3);
    assertThat(statistics.failing()).isTrue();
  }

  @Test
  void cancelledTaskReleasesItsLease() {
    Singleton singleton = start(builder("a"));
    var stopped = singleton.stop();

    job.last().ended.completeExceptionally(new BrokenException(method));

    assertThat(stopped).isCompleted();
    assertThat(log.messages())
        .anyMatch(it ->
            it.contains("failed while stopping")
                && it.contains("BrokenException, which cannot be printed"));
  }

  @Test
  void partitionsTaskStartsAgain() {
    Partitions worker =
        Partitions.builder(cluster.node("a"), LeaseSettings.of(name, "a", ttl), 1)
            .timer(time)
            .startAsync(_ -> failedStage(new BrokenException(method)));

    time.advance(ofMinutes(1));

    assertThat(worker.statistics().taskFailures()).isGreaterThan(1);
  }

  @Test
  void calendarRecovers() {
    AtomicBoolean broken = new AtomicBoolean();
    Singleton singleton =
        builder("a")
            .calendar(
                ZoneOffset.UTC,
                from -> {
                  if (broken.get()) {
                    throw new BrokenException(method);
                  }
                  return from.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
                })
            .startAsync(_ -> completedStage(null));
    time.advance(ofSeconds(1));
    broken.set(true);
    time.advance(ofMinutes(5));
    assertThat(singleton.statistics().failing()).isTrue();
    long before = singleton.statistics().finishedRuns();

    broken.set(false);
    time.advance(ofSeconds(2));

    assertThat(singleton.statistics().finishedRuns()).isGreaterThan(before);
  }
}
