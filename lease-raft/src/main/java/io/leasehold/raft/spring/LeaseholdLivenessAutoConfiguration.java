package io.leasehold.raft.spring;

import io.leasehold.raft.RaftLeases;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;

/** Fails Boot's liveness probe when a restart can help the failed member. */
@AutoConfiguration(
    after = {LeaseholdAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class})
@ConditionalOnSingleCandidate(RaftLeases.class)
@ConditionalOnBean(ApplicationAvailability.class)
@Conditional(ProbeSwitch.Liveness.class)
final class LeaseholdLivenessAutoConfiguration {

  @Bean(destroyMethod = "close")
  @Lazy(false)
  MemberLiveness leaseholdLiveness(
      ConfigurableListableBeanFactory beans,
      ApplicationAvailability availability,
      ApplicationContext context) {
    return MemberLiveness.start(beans, availability, context);
  }
}
