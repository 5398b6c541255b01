package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.servers.Warnings;
import io.leasehold.testing.DroppedCallbacks;
import io.leasehold.testing.WithdrawnRights;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Dropped callbacks, and tasks that do not stop cleanly. */
final class SingletonFaultsTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  @AutoClose private final Warnings warnings = Warnings.about("poller");
  private final Job job = new Job();
  private String dropped = "";
  private int timerFailures;
  private int cancelFailures;

  private Singleton start() {
    return Singleton.builder(
            DroppedCallbacks.of(cluster.node("a"), method -> method.equals(dropped)),
            LeaseSettings.of("poller", "a", TTL))
        .timer(this::schedule)
        .startAsync(job);
  }

  private Timer.Cancellable schedule(Duration delay, Runnable task) {
    if (timerFailures-- > 0) {
      throw new OutOfMemoryError("injected");
    }
    Timer.Cancellable scheduled = time.schedule(delay, task);
    return () -> {
      if (cancelFailures-- > 0) {
        throw new OutOfMemoryError("injected");
      }
      scheduled.cancel();
    };
  }

  private Lease competitor(String node) {
    Lease lease = cluster.node(node).lease(LeaseSettings.of("poller", node, TTL));
    var _ = lease.acquire(Duration.ofHours(1));
    return lease;
  }

  @AfterEach
  void endTask() {
    if (job.isRunning()) {
      job.last().end();
    }
  }

  @Test
  void taskStartsEvenIfTheGrantCallbackIsDroppedAndTheTimerThrowsOutOfMemoryError() {
    Lease holder = competitor("b");
    start();
    dropped = "acquire";
    timerFailures = 1;
    assertThat(holder.release()).isCompleted();
    assertThat(job.started()).isZero();

    time.advance(TTL);

    assertThat(job.isRunning()).isTrue();
  }

  @Test
  void acquireIsRepeatedIfItsFailureWasDropped() {
    cluster.node("a");
    cluster.disconnect("a");
    dropped = "acquire";
    start();
    time.advance(TTL.multipliedBy(5));
    cluster.reconnect("a");

    time.advance(TTL.multipliedBy(7));

    assertThat(job.isRunning()).isTrue();
  }

  @Test
  void repeatedAcquireKeepsItsPlaceInTheQueue() {
    Lease holder = competitor("b");
    start();
    competitor("c");
    time.advance(TTL.multipliedBy(50));

    assertThat(holder.release()).isCompleted();

    assertThat(job.started()).isEqualTo(1);
  }

  @Test
  void taskRestartsIfTheReleaseCallbackWasDropped() {
    start();
    dropped = "release";
    job.last().end();

    time.advance(TTL.multipliedBy(4));

    assertThat(job.started()).isEqualTo(2);
  }

  @Test
  void taskRestartsIfItsRetryCouldNotBeScheduled() {
    start();
    timerFailures = 1;
    job.last().end();

    time.advance(TTL.multipliedBy(2));

    assertThat(job.started()).isEqualTo(2);
  }

  @Test
  void lossCancelsTheTaskImmediatelyAlthoughTheTimerFails() {
    start();
    timerFailures = 1;

    long token = job.last().context.fencingToken();
    assertThat(cluster.node("b").inspector().revoke("poller", token, "test"))
        .isCompletedWithValue(true);

    assertThat(job.last().cancellations).isEqualTo(1);
  }

  @Test
  void checkRepeatsAnAbortThatAnErrorHasDropped() {
    Singleton singleton = start();
    var _ = singleton.stop();
    cancelFailures = 1;

    time.advance(Duration.ofMinutes(1));

    assertThat(cancelFailures).isNotPositive();
    assertThat(singleton.statistics().stuck()).isTrue();
  }

  @Test
  void stuckTaskIsReportedOnceAndKeepsItsLease() {
    var _ = start().stepDown(TTL);

    time.advance(TTL.multipliedBy(5));

    assertThat(warnings.messages()).filteredOn(line -> line.contains("is stuck")).hasSize(1);
    assertThat(job.last().context.isHeld()).isTrue();
  }

  static Stream<Arguments> exceptions() {
    Exception failedCleanup = new InterruptedException();
    failedCleanup.addSuppressed(new IOException());
    return Stream.of(
        Arguments.of(new InterruptedException(), 0),
        Arguments.of(new IllegalStateException(new InterruptedException()), 0),
        Arguments.of(new ClosedByInterruptException(), 0),
        Arguments.of(new CancellationException(), 0),
        Arguments.of(new IllegalStateException(), 1),
        Arguments.of(new SocketTimeoutException(), 1),
        Arguments.of(failedCleanup, 1));
  }

  @ParameterizedTest
  @MethodSource("exceptions")
  void cancelledTasksExceptionIsLoggedUnlessItIsTheInterrupt(Exception thrown, int logged) {
    var _ = start().shutdown();

    job.last().ended.completeExceptionally(thrown);

    assertThat(warnings.messages())
        .hasSize(logged)
        .allMatch(it -> it.contains("failed while stopping"));
  }

  @Test
  void deniedSingletonBacksOffAndStartsOnceAuthorized() {
    WithdrawnRights rights = new WithdrawnRights();
    rights.denying = true;
    var _ =
        Singleton.builder(rights.on(cluster.node("a")), LeaseSettings.of("poller", "a", TTL))
            .timer(time)
            .startAsync(job);

    time.advance(Duration.ofMinutes(1));
    assertThat(rights.denials).isOne();

    rights.denying = false;
    time.advance(TTL);
    assertThat(job.isRunning()).isTrue();
  }
}
