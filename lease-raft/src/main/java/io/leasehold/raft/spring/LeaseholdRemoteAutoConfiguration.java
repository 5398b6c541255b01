package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.leasehold.raft.RoleChoice;
import io.leasehold.store.Member;
import io.leasehold.store.guard.TlsCheck;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/**
 * Connects a remote client, instead of starting a node, if {@code leasehold.role} selects one or,
 * without a role, if {@code leasehold.connect} is set.
 */
@AutoConfiguration(before = LeaseholdAutoConfiguration.class)
@Conditional({OnLeaseholdCondition.class, OnRemoteClientCondition.class})
@ConditionalOnMissingBean(LeaseProvider.class)
@EnableConfigurationProperties({LeaseholdProperties.class, ClientKeyProperties.class})
public final class LeaseholdRemoteAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean
  RemoteLeasesConfig remoteLeasesConfig(
      LeaseholdProperties properties,
      ClientKeyProperties clientKey,
      Environment environment,
      ObjectProvider<SslBundles> bundles) {
    LenientSecurity security = new LenientSecurity(Binder.get(environment), bundles::getIfUnique);
    String seeds = OnRemoteClientCondition.seeds(environment);
    if (RoleProperty.read(environment).isPresent()) {
      return properties.remoteConfig(
          seeds.isBlank() ? defaultSeeds(environment) : seeds,
          security.tls(clientKey.applyTo(properties.tls()), true, TlsCheck::ofClient),
          security.isInsecure());
    }
    if (!MembersProperty.read(environment).isBlank()) {
      // A member that silently became a client would weaken the quorum.
      throw new LeaseholdPropertyException(
          "Both leasehold.connect and leasehold.members are set; keep connect for a remote client, or members for a node, or set leasehold.role",
          null);
    }
    return properties.remoteConfig(
        seeds, security.tls(properties.tls(), false, TlsCheck::ofClient), security.isInsecure());
  }

  private static String defaultSeeds(Environment environment) {
    String members = MembersProperty.read(environment);
    Optional<Integer> port = ClientPortProperties.port(environment);
    if (members.isBlank() || port.isEmpty()) {
      throw new LeaseholdPropertyException(
          "leasehold.role selects a client, which has no address to connect to; set leasehold.connect, or both leasehold.members and leasehold.client-port",
          null);
    }
    return RoleChoice.seeds(
        LeaseholdProperties.checked("leasehold.members", () -> Member.parseAll(members)),
        port.get());
  }

  @Bean(destroyMethod = "close")
  RemoteLeases remoteLeases(
      RemoteLeasesConfig config,
      LeaseholdProperties properties,
      ObjectProvider<MeterRegistry> meters,
      Environment environment) {
    RoleProperty.log(environment);
    TlsLocations.requireExisting(config.tls(), environment);
    RemoteLeases.Builder builder = RemoteLeases.builder(config);
    meters.ifUnique(builder::meters);
    if (properties.metersByLease()) {
      builder.metersByLease();
    }
    return builder.connect();
  }

  @Bean
  static RunTimeRole leaseholdRunTimeRole(Environment environment) {
    return new RunTimeRole(Role.CLIENT, environment);
  }
}
