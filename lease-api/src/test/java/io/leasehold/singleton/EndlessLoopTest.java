package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A loop that never calls {@code checkAlive()} ends at its interrupt. */
final class EndlessLoopTest extends JobTestBase {

  private final CompletableFuture<SingletonContext> started = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean testIsOver;

  private Singleton startLoop(Singleton.Builder builder) {
    Singleton singleton =
        builder.start(context -> {
          started.complete(context);
          try {
            while (!testIsOver) {
              context.sleep(ofDays(1));
            }
          } finally {
            ended.complete(null);
          }
        });
    time.runDue();
    assertThat(started).succeedsWithin(ofMinutes(1));
    return singleton;
  }

  @AfterEach
  void endLoop() {
    testIsOver = true;
  }

  @Test
  void atALoss() {
    startLoop(builder("a"));

    var _ = cluster.node("b").inspector().revoke(name, started.join().fencingToken(), "test");
    time.runDue();

    assertThat(ended).succeedsWithin(ofSeconds(30));
  }

  @Test
  void atATimeout() {
    startLoop(everyMinute("a").timeout(ofSeconds(5)));

    time.advance(ofSeconds(5));

    assertThat(ended).succeedsWithin(ofSeconds(30));
  }

  @Test
  void atTheEndOfTheGrace() {
    var _ = startLoop(builder("a")).stop();
    time.advance(ofSeconds(19));
    assertThat(ended).isNotDone();

    time.advance(ofSeconds(1));

    assertThat(ended).succeedsWithin(ofSeconds(30));
  }
}
