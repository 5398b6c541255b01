package io.leasehold.group;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** A deployment from {@link TenantJobs}, whose partitions use real threads, to a group. */
final class OwnJobsBesideGroupTest extends GroupTestBase implements TenantJobs.Tenants {

  @Override
  public List<TenantJobs.Tenant> all() {
    return table.stream().map(it -> new TenantJobs.Tenant(it.id(), false)).toList();
  }

  @Override
  public void delete(String tenant) {
    throw new AssertionError("No tenant is cancelled");
  }

  private Partitions startOld(String node) {
    return Partitions.builder(cluster.node(node), LeaseSettings.of("tenants-" + name, node, TTL), 4)
        .start(new TenantJobs(this, key -> oldJob(node, key), Duration.ofMillis(20)));
  }

  private Singleton oldJob(String node, String key) {
    return Singleton.builder(cluster.node(node), LeaseSettings.of(name + "/" + key, node, TTL))
        .every(ofMinutes(1))
        .atLeastOnce()
        .buildAsync(context -> completedStage(done.add(new Run(node, new Tenant(key), context))));
  }

  private void advanceUntil(Duration step, Callable<Boolean> condition) {
    await()
        .atMost(ofMinutes(1))
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          time.advance(step);
          return condition.call();
        });
  }

  private void stop(Partitions worker) {
    advanceUntil(ofSeconds(1), worker.shutdown().toCompletableFuture()::isDone);
  }

  @Test
  void noTickIsLostOrRepeatedAlsoWhileBothRun() {
    addTenants(20);
    Partitions first = startOld("old-1");
    time.advance(ofSeconds(1));
    advanceUntil(
        Duration.ZERO, () -> table.stream().allMatch(it -> checkpoint(it.id()).isPresent()));
    Partitions second = startOld("old-2");
    time.advance(ofMinutes(2));

    start("new-1");
    time.advance(ofMinutes(2));
    stop(first);
    time.advance(ofMinutes(2));
    start("new-2");
    time.advance(ofMinutes(2));
    stop(second);
    time.advance(ofMinutes(2));

    table.forEach(it -> assertComplete(it.id()));
    assertThat(done).map(Run::node).contains("new-1", "new-2").anyMatch(it -> it.startsWith("old"));
  }
}
