package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.time.VirtualTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

final class PartitionBeanMetersTest {

  private final VirtualTime time = new VirtualTime();
  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final List<String> started = new ArrayList<>();
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(LeaseholdWorkMetersAutoConfiguration.class))
          .withBean(MeterRegistry.class, () -> registry)
          .withBean("orders", Partitions.class, () -> start("orders"));

  private Partitions start(String group) {
    started.add(group);
    LeaseSettings settings = LeaseSettings.of(group, "a", Duration.ofSeconds(10));
    return Partitions.builder(cluster.node("a"), settings, 1)
        .timer(time)
        .startAsync(_ -> CompletableFuture.completedFuture(null));
  }

  @Test
  void registeringMetersDoesNotStartLazyOrPrototypeWorkers() {
    runner
        .withBean("lazy", Partitions.class, () -> start("lazy"), it -> it.setLazyInit(true))
        .withBean("each", Partitions.class, () -> start("each"), it -> it.setScope("prototype"))
        .run(_ -> assertThat(started).containsExactly("orders"));
  }
}
