package io.leasehold.raft.spring;

import io.leasehold.partition.Partitions;
import io.leasehold.raft.PartitionMeters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** Registers the meters of all {@link Partitions} beans in the application's registry, if any. */
@AutoConfiguration
@ConditionalOnProperty(name = "leasehold.enabled", havingValue = "true", matchIfMissing = true)
@ConditionalOnBean(Partitions.class)
public final class LeaseholdPartitionsAutoConfiguration
    implements SmartInitializingSingleton, DisposableBean {

  private final ObjectProvider<Partitions> workers;
  private final ObjectProvider<MeterRegistry> registries;
  private List<PartitionMeters> registered = List.of();

  LeaseholdPartitionsAutoConfiguration(
      ObjectProvider<Partitions> workers, ObjectProvider<MeterRegistry> registries) {
    this.workers = workers;
    this.registries = registries;
  }

  @Override
  public void afterSingletonsInstantiated() {
    registries.ifUnique(
        registry ->
            registered =
                workers.stream().map(it -> PartitionMeters.register(it, registry)).toList());
  }

  @Override
  public void destroy() {
    registered.forEach(PartitionMeters::close);
  }
}
