package io.leasehold.raft.spring;

import static java.util.Objects.requireNonNull;

import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.Role;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Configures the actuator endpoint, whose API is the same in Spring Boot 3 and 4. The actuator
 * applies the application's exposure and access settings when it discovers the bean.
 */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
@ConditionalOnClass(Endpoint.class)
public final class LeaseholdEndpointAutoConfiguration {

  @Bean
  @Lazy // like the provider, if the application defines it so
  @ConditionalOnSingleCandidate(RaftLeases.class)
  @Conditional(IdIsFree.class)
  @ConditionalOnMissingBean(name = "leaseholdEndpoint")
  LeaseholdEndpoint leaseholdEndpoint(RaftLeases leases) {
    return new LeaseholdEndpoint(
        Role.MEMBER, () -> HealthReport.of(leases.health()), leases.admin());
  }

  @Bean("leaseholdEndpoint")
  @Lazy
  @ConditionalOnSingleCandidate(RemoteLeases.class)
  @Conditional(IdIsFree.class)
  @ConditionalOnMissingBean(name = "leaseholdEndpoint")
  LeaseholdEndpoint remoteEndpoint(RemoteLeases leases) {
    return new LeaseholdEndpoint(Role.CLIENT, () -> HealthReport.of(leases), leases.admin());
  }

  /** Two endpoints with one id would fail the start. */
  static final class IdIsFree implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata annotated) {
      var beans = requireNonNull(context.getBeanFactory());
      return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
          .map(name -> beans.findAnnotationOnBean(name, Endpoint.class, false))
          .noneMatch(endpoint -> endpoint != null && endpoint.id().equals("leasehold"));
    }
  }
}
