package io.leasehold.raft.spring;

import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Configures the health indicator on Spring Boot 4. */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("leasehold")
public final class LeaseholdHealthAutoConfiguration {

  @Bean
  @ConditionalOnSingleCandidate(RaftLeases.class)
  @ConditionalOnMissingBean(name = "leaseholdHealthIndicator")
  HealthIndicator leaseholdHealthIndicator(RaftLeases leases) {
    return new LeaseholdHealthIndicator(() -> HealthReport.of(leases.health()));
  }

  @Bean("leaseholdHealthIndicator")
  @ConditionalOnSingleCandidate(RemoteLeases.class)
  @ConditionalOnMissingBean(name = "leaseholdHealthIndicator")
  HealthIndicator remoteHealthIndicator(RemoteLeases leases) {
    return new LeaseholdHealthIndicator(() -> HealthReport.of(leases));
  }
}
