package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Fails Boot's readiness probe while the cluster does not accept the member. */
@NullMarked
@AutoConfiguration(
    after = {LeaseholdAutoConfiguration.class, LeaseholdRemoteAutoConfiguration.class},
    before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnBean(LeaseProvider.class) // after AOT processing, a client can become a member
@Conditional(ProbeSwitch.Readiness.class)
final class LeaseholdReadinessAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  MemberReadiness applicationAvailability(ConfigurableListableBeanFactory beans) {
    return new MemberReadiness(beans);
  }
}
