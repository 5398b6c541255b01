package io.leasehold.raft.spring;

import io.leasehold.Internal;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Starts and stops {@link Singleton} and {@link Partitions} beans with the context. It has no
 * condition, because those beans work with any provider, also if {@code leasehold.enabled} is
 * false.
 *
 * @hidden
 */
@Internal
@AutoConfiguration
public final class LeaseholdLifecycleAutoConfiguration {

  @Bean(WorkStarter.NAME)
  static WorkStarter leaseholdWorkStarter(ConfigurableListableBeanFactory beans) {
    return new WorkStarter(beans);
  }

  @Bean(WorkStopper.NAME)
  WorkStopper leaseholdWorkStopper(ConfigurableApplicationContext context, WorkStarter starter) {
    return new WorkStopper(context, starter);
  }

  /** Such beans are rarely injected, so global lazy initialization would never create them. */
  @Bean
  static LazyInitializationExcludeFilter leaseholdEagerWork() {
    return LazyInitializationExcludeFilter.forBeanTypes(Singleton.class, Partitions.class);
  }
}
