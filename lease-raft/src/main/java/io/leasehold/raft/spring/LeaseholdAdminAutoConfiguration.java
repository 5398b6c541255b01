package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Configures the {@link ClusterAdmin} of a node or a remote client. */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
public final class LeaseholdAdminAutoConfiguration {

  @Bean
  @Lazy // so that a lazy provider of the application is not started early
  @ConditionalOnSingleCandidate(RaftLeases.class)
  @ConditionalOnMissingBean
  ClusterAdmin leaseholdClusterAdmin(
      ObjectProvider<RaftLeases> members, ObjectProvider<RemoteLeases> clients) {
    return admin(members, clients);
  }

  @Bean("leaseholdClusterAdmin")
  @Lazy
  @ConditionalOnSingleCandidate(RemoteLeases.class)
  @ConditionalOnMissingBean
  ClusterAdmin remoteClusterAdmin(
      ObjectProvider<RaftLeases> members, ObjectProvider<RemoteLeases> clients) {
    return admin(members, clients);
  }

  @Bean
  @ConditionalOnBean(LeaseProvider.class)
  @ConditionalOnMissingBean({RaftLeases.class, RemoteLeases.class})
  static UndeclaredProvider leaseholdUndeclaredProvider() {
    return new UndeclaredProvider();
  }

  /**
   * Returns the admin of whichever provider exists, because {@link RunTimeRole} may have replaced
   * the one that matched the bean's condition.
   */
  private static ClusterAdmin admin(
      ObjectProvider<RaftLeases> members, ObjectProvider<RemoteLeases> clients) {
    RaftLeases member = members.getIfUnique();
    return member != null ? member.admin() : clients.getObject().admin();
  }
}
