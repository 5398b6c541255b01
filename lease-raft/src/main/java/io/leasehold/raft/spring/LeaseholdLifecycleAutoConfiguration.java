package io.leasehold.raft.spring;

import io.leasehold.group.JobGroup;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;

/**
 * Starts and stops {@link Singleton}, {@link Partitions} and {@link JobGroup} beans with the
 * context. It has no condition, because those beans work with any provider, also if {@code
 * leasehold.enabled} is false.
 */
@AutoConfiguration
final class LeaseholdLifecycleAutoConfiguration {

  // The starter and the stopper are not autowire candidates, so that injecting an application's own
  // lifecycle bean stays unambiguous.
  @Bean(name = WorkStarter.NAME, autowireCandidate = false)
  static WorkStarter leaseholdWorkStarter(ConfigurableApplicationContext context) {
    return new WorkStarter(context.getBeanFactory(), context.getEnvironment());
  }

  @Bean(name = WorkStopper.NAME, autowireCandidate = false)
  @DependsOn(WorkStarter.NAME)
  static WorkStopper leaseholdWorkStopper(ConfigurableApplicationContext context) {
    return new WorkStopper(context, context.getBean(WorkStarter.NAME, WorkStarter.class));
  }

  /** These beans are rarely injected, so global lazy initialization would never create them. */
  @Bean
  static LazyInitializationExcludeFilter leaseholdEagerWork() {
    return LazyInitializationExcludeFilter.forBeanTypes(
        Singleton.class, Partitions.class, JobGroup.class);
  }
}
