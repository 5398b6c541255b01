package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Connects a remote client, instead of starting a node, if {@code leasehold.role} selects one or,
 * without a role, if {@code leasehold.connect} is set.
 */
@AutoConfiguration(before = LeaseholdAutoConfiguration.class)
@Conditional({OnLeaseholdCondition.class, OnRemoteClientCondition.class})
@ConditionalOnMissingBean(LeaseProvider.class)
@Import(LeaseholdProperties.class)
public final class LeaseholdRemoteAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean
  RemoteLeasesConfig remoteLeasesConfig(LeaseholdProperties properties) {
    return properties.client();
  }

  @Bean(destroyMethod = "close")
  RemoteLeases remoteLeases(
      RemoteLeasesConfig config,
      LeaseholdProperties properties,
      ObjectProvider<MeterRegistry> meters) {
    RemoteLeases.Builder builder = RemoteLeases.builder(config);
    RegistryBean.of(meters).ifPresent(builder::meters);
    if (properties.metersByLease()) {
      builder.metersByLease();
    }
    return properties.start(builder::connect);
  }

  @Bean
  static RunTimeRole leaseholdRunTimeRole(Environment environment) {
    return new RunTimeRole(Role.CLIENT, environment);
  }
}
