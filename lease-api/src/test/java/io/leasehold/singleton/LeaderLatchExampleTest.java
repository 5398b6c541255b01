package io.leasehold.singleton;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

/** The replacement for Curator's latch in docs/integrations.md. */
final class LeaderLatchExampleTest extends JobTestBase {

  private Singleton latch(String node) {
    Singleton latch =
        builder(node)
            .timer(cluster.timer(node))
            .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()));
    time.runDue();
    return latch;
  }

  @Test
  void pausedLeaderHasNoTokenAlthoughItsStateLags() {
    Singleton first = latch("a");
    Singleton second = latch("b");
    assertThat(first.fencingToken()).isPresent();
    assertThat(second.fencingToken()).isEmpty();

    cluster.pause("a");
    time.advance(ttl.plus(ofSeconds(5)));
    assertThat(first.state()).isEqualTo(Singleton.State.RUNNING);
    assertThat(first.fencingToken()).isEmpty();
    assertThat(second.fencingToken()).isPresent();

    cluster.resume("a");
    var unusedFirst = first.shutdown();
    var unusedSecond = second.shutdown();
    await()
        .until(() -> {
          time.runDue();
          return first.state() == Singleton.State.CLOSED
              && second.state() == Singleton.State.CLOSED;
        });
  }
}
