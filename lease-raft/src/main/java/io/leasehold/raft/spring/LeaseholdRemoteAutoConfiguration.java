package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/** Connects a remote client, instead of starting a node, if {@code leasehold.connect} is set. */
@AutoConfiguration(before = LeaseholdAutoConfiguration.class)
@Conditional({OnLeaseholdCondition.class, OnConnectCondition.class})
@ConditionalOnMissingBean(LeaseProvider.class)
@EnableConfigurationProperties(LeaseholdProperties.class)
public final class LeaseholdRemoteAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean
  RemoteLeasesConfig remoteLeasesConfig(LeaseholdProperties properties, Environment environment) {
    if (!MembersProperty.read(environment).isBlank()) {
      // A member that silently became a client would weaken the quorum.
      throw new LeaseholdPropertyException(
          "Both leasehold.connect and leasehold.members are set; keep connect for a remote client, or members for a node",
          null);
    }
    return properties.remoteConfig(OnConnectCondition.seeds(environment));
  }

  @Bean(destroyMethod = "close")
  RemoteLeases remoteLeases(
      RemoteLeasesConfig config,
      LeaseholdProperties properties,
      ObjectProvider<MeterRegistry> meters) {
    RemoteLeases.Builder builder = RemoteLeases.builder(config);
    meters.ifUnique(builder::meters);
    if (properties.metersByLease()) {
      builder.metersByLease();
    }
    return builder.connect();
  }
}
