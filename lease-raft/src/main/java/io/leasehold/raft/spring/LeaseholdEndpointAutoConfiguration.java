package io.leasehold.raft.spring;

import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.Role;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/**
 * Configures the actuator endpoint, whose API is the same in Spring Boot 3 and 4. The actuator
 * applies the application's exposure and access settings when it discovers the bean.
 */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
@ConditionalOnClass(Endpoint.class)
public final class LeaseholdEndpointAutoConfiguration {

  @Bean
  @ConditionalOnSingleCandidate(RaftLeases.class)
  @ConditionalOnMissingBean(name = "leaseholdEndpoint")
  LeaseholdEndpoint leaseholdEndpoint(RaftLeases leases) {
    return new LeaseholdEndpoint(
        Role.MEMBER, () -> HealthReport.of(leases.health()), leases.admin());
  }

  @Bean("leaseholdEndpoint")
  @ConditionalOnSingleCandidate(RemoteLeases.class)
  @ConditionalOnMissingBean(name = "leaseholdEndpoint")
  LeaseholdEndpoint remoteEndpoint(RemoteLeases leases) {
    return new LeaseholdEndpoint(Role.CLIENT, () -> HealthReport.of(leases), leases.admin());
  }
}
