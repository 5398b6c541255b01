package io.leasehold.raft.spring;

import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Configures the {@link ClusterAdmin} of a node or a remote client. */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
public final class LeaseholdAdminAutoConfiguration {

  @Bean
  @Lazy // like the provider, if the application defines it so
  @ConditionalOnSingleCandidate(RaftLeases.class)
  @ConditionalOnMissingBean
  ClusterAdmin leaseholdClusterAdmin(RaftLeases leases) {
    return leases.admin();
  }

  @Bean("leaseholdClusterAdmin")
  @Lazy
  @ConditionalOnSingleCandidate(RemoteLeases.class)
  @ConditionalOnMissingBean
  ClusterAdmin remoteClusterAdmin(RemoteLeases leases) {
    return leases.admin();
  }
}
