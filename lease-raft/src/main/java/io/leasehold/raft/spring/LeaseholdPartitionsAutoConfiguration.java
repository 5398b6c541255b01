package io.leasehold.raft.spring;

import io.leasehold.partition.Partitions;
import io.leasehold.raft.PartitionMeters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Conditional;

/** Registers the meters of the {@link Partitions} beans in the application's registry, if any. */
@AutoConfiguration
@Conditional(OnEnabledCondition.class)
@ConditionalOnBean(Partitions.class)
public final class LeaseholdPartitionsAutoConfiguration
    implements SmartInitializingSingleton, DisposableBean {

  private final ConfigurableListableBeanFactory beans;
  private final ObjectProvider<MeterRegistry> registries;
  private List<PartitionMeters> registered = List.of();

  LeaseholdPartitionsAutoConfiguration(
      ConfigurableListableBeanFactory beans, ObjectProvider<MeterRegistry> registries) {
    this.beans = beans;
    this.registries = registries;
  }

  @Override
  public void afterSingletonsInstantiated() {
    RegistryBean.of(registries)
        .ifPresent(registry ->
            registered =
                new WorkerBeans(beans)
                    .existing().stream()
                        .map(worker -> PartitionMeters.register(worker, registry))
                        .toList());
  }

  @Override
  public void destroy() {
    registered.forEach(PartitionMeters::close);
  }
}
