package io.leasehold.singleton;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.time.VirtualTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A recipe that sets no timer follows its provider's virtual time. */
final class ProviderTimeTest {

  private static final LeaseSettings SETTINGS = LeaseSettings.of("untimed", "a", ofSeconds(10));

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  @AutoClose private final LeaseProvider leases = cluster.node("a");
  private final List<Long> runs = new CopyOnWriteArrayList<>();

  @Test
  void jobRunsItsTicks() {
    Singleton.builder(leases, SETTINGS)
        .every(ofMinutes(5))
        .startAsync(context -> completedStage(runs.add(context.tickTime().getEpochSecond())));
    time.advance(ofMinutes(10));

    assertThat(runs).containsExactly(0L, 300L, 600L);
  }

  @Test
  void singletonStartsAgainAfterItsRetryInterval() {
    Singleton.builder(leases, SETTINGS)
        .retryInterval(ofMinutes(10))
        .startAsync(_ -> completedStage(runs.add(time.nanos())));
    time.advance(ofMinutes(13));

    assertThat(runs).hasSize(2);
  }

  @Test
  void partitionStartsAgainAfterItsRetryInterval() {
    Partitions.builder(leases, SETTINGS, 1)
        .retryInterval(ofMinutes(10))
        .startAsync(_ -> completedStage(runs.add(time.nanos())));
    time.advance(ofMinutes(13));

    assertThat(runs).hasSize(2);
  }
}
