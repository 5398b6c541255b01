package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.Role;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Starts a node if a node property is set or {@code leasehold.enabled} is true.
 *
 * <p>The node closes after lifecycle beans have stopped and dependent beans have been destroyed, so
 * those beans can still release their leases.
 */
@AutoConfiguration
@Conditional(OnLeaseholdCondition.class)
@ConditionalOnMissingBean(LeaseProvider.class)
@Import(LeaseholdProperties.class)
public final class LeaseholdAutoConfiguration {

  /** Exposes the member's settings as a bean that applications may inject or replace. */
  @Bean
  @ConditionalOnMissingBean
  MemberConfig leaseholdMemberConfig(LeaseholdProperties properties) {
    return properties.member();
  }

  /**
   * Never lazy, because the other members need this node for a quorum. Uses the application's meter
   * registry, if any.
   */
  @Bean(destroyMethod = "close")
  @Lazy(false)
  RaftLeases raftLeases(
      MemberConfig config, LeaseholdProperties properties, ObjectProvider<MeterRegistry> meters) {
    properties.checkBean(config);
    RaftLeases.Builder builder = RaftLeases.builder(config);
    RegistryBean.of(meters).ifPresent(builder::meters);
    if (properties.metersByLease()) {
      builder.metersByLease();
    }
    return properties.start(builder::start);
  }

  @Bean
  static RunTimeRole leaseholdRunTimeRole(Environment environment) {
    return new RunTimeRole(Role.MEMBER, environment);
  }
}
