package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.Singleton.State;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SingletonRestartTest {

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider provider = cluster.node("n1");
  private final Job job = new Job();
  private final Singleton singleton =
      Singleton.builder(provider, LeaseSettings.of("poller", "n1", Duration.ofSeconds(10)))
          .timer(time)
          .buildAsync(job);

  @AfterEach
  void close() {
    var _ = singleton.shutdown();
    if (job.isRunning()) {
      job.last().end();
    }
    cluster.close();
  }

  @Test
  void builtSingletonRunsNothingUntilStarted() {
    time.advance(Duration.ofMinutes(1));
    assertThat(singleton.stepDown(Duration.ZERO)).isCompleted();
    assertThat(singleton.stop()).isCompleted();
    assertThat(singleton.state()).isEqualTo(State.RESTING);
    assertThat(singleton.fencingToken()).isEmpty();
    assertThat(job.started()).isZero();

    singleton.start();
    singleton.start();

    assertThat(job.started()).isEqualTo(1);
  }

  @Test
  void restartWaitsForThePreviousTaskAndGetsANewToken() {
    singleton.start();
    long token = singleton.fencingToken().orElseThrow();
    var stopped = singleton.stop();
    singleton.start();
    var stoppedAgain = singleton.stop();
    singleton.start();
    assertThat(singleton.state()).isEqualTo(State.STOPPING);
    assertThat(stoppedAgain).isNotDone();

    job.last().end();

    assertThat(stopped).isCompleted();
    assertThat(stoppedAgain).isCompleted();
    assertThat(job.started()).isEqualTo(2);
    assertThat(singleton.fencingToken().orElseThrow()).isGreaterThan(token);
  }

  @Test
  void shutdownWithdrawsAWaitingStartAndIsPermanent() {
    singleton.start();
    var _ = singleton.stop();
    singleton.start();
    var closed = singleton.shutdown();
    assertThat(closed).isNotDone();

    job.last().end();
    singleton.start();

    assertThat(closed).isCompleted();
    assertThat(singleton.state()).isEqualTo(State.CLOSED);
    assertThat(job.started()).isEqualTo(1);
  }

  @Test
  void restartOnAClosedProviderFailsAndDoesNotBlockShutdown() {
    singleton.start();
    var _ = singleton.stop();
    job.last().end();
    assertThat(singleton.state()).isEqualTo(State.RESTING);
    provider.close();

    assertThatThrownBy(singleton::start).isInstanceOf(IllegalStateException.class);
    assertThat(singleton.shutdown()).isCompleted();
  }
}
