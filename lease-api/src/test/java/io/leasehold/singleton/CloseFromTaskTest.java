package io.leasehold.singleton;

import static io.leasehold.testing.Waits.awaitUntil;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A close that waited for its own caller would take the TTL of an hour. */
final class CloseFromTaskTest {

  private static final LeaseSettings SETTINGS = LeaseSettings.of("report", "a", ofHours(1));

  private final LeaseProvider leases = InMemoryLeases.create();
  private final CompletableFuture<Void> returned = new CompletableFuture<>();
  private volatile Runnable close = () -> {};

  private CompletionStage<Void> closeItself() {
    close.run();
    returned.complete(null);
    return completedFuture(null);
  }

  private void assertReturns(Runnable start) {
    Thread.ofPlatform().daemon().start(start);
    assertThat(returned).succeedsWithin(ofSeconds(30));
    leases.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void asynchronousTaskClosesItsSingleton(boolean scheduled) {
    Singleton.Builder builder = Singleton.builder(leases, SETTINGS);
    Singleton singleton =
        (scheduled ? builder.every(ofSeconds(1)) : builder).buildAsync(_ -> closeItself());
    close = singleton::close;

    assertReturns(singleton::start);
  }

  @Test
  void cancellationActionClosesItsSingleton() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    Singleton singleton =
        Singleton.builder(leases, SETTINGS)
            .startAsync(context -> {
              context.onCancel(this::closeItself);
              started.complete(null);
              return returned;
            });
    close = singleton::close;
    assertThat(started).succeedsWithin(ofSeconds(30));

    assertReturns(singleton::stop);
  }

  /** On virtual time, the observer runs within the release, on the task's thread. */
  @Test
  void observerOfTheReleaseClosesItsSingleton() {
    VirtualTime time = new VirtualTime();
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    Singleton singleton =
        Singleton.builder(InMemoryCluster.onVirtualTime(time).node("a"), SETTINGS)
            .timer(time)
            .start(_ -> mayEnd.join());
    close = singleton::close;
    var _ =
        singleton.observe(event -> {
          if (event.kind() == LeaseEvent.Kind.RELEASED) {
            var _ = closeItself();
          }
        });
    time.runDue();

    assertReturns(() -> mayEnd.complete(null));
  }

  @Test
  void asynchronousTaskClosesItsWorker() {
    Partitions worker = Partitions.builder(leases, SETTINGS, 1).buildAsync(_ -> closeItself());
    close = worker::close;

    assertReturns(worker::start);
  }

  @Test
  void cancellationActionClosesItsWorker() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    Partitions worker =
        Partitions.builder(leases, SETTINGS, 1)
            .startAsync(context -> {
              context.onCancel(this::closeItself);
              started.complete(null);
              return returned;
            });
    close = worker::close;
    awaitUntil(() -> started.isDone() && !worker.owned().isEmpty());

    assertReturns(worker::stop);
  }

  /** Without a grace, the close would interrupt its own thread immediately. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void taskClosesItsProviderUninterruptedAndReleasesNothing(boolean scheduled) {
    InMemoryCluster cluster = InMemoryCluster.inRealTime();
    LeaseProvider own = cluster.node("a");
    LeaseInspector other = cluster.node("b").inspector();
    CompletableFuture<String> seen = new CompletableFuture<>();
    Singleton.Builder builder = Singleton.builder(own, SETTINGS).shutdownGrace(Duration.ZERO);

    (scheduled ? builder.every(ofSeconds(1)) : builder)
        .start(_ -> {
          Lease account = own.lease(SETTINGS.withName("account"));
          account.releaseOnClose();
          account.acquire().toCompletableFuture().join();
          own.close();
          boolean held = other.find("account").toCompletableFuture().join().isPresent();
          seen.complete("held: %s, interrupted: %s".formatted(held, Thread.interrupted()));
        });

    assertThat(seen).succeedsWithin(ofSeconds(30)).isEqualTo("held: true, interrupted: false");
    cluster.close();
  }
}
