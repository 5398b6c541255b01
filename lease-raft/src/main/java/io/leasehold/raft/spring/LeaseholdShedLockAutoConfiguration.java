package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.shedlock.LeaseLockProvider;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Configures a ShedLock provider. Runs last, so that a provider from another auto-configuration is
 * kept: instances that lock in different stores would not exclude each other.
 */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnProperty(name = "leasehold.enabled", havingValue = "true", matchIfMissing = true)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnSingleCandidate(LeaseProvider.class)
@EnableConfigurationProperties(LeaseholdProperties.class)
public final class LeaseholdShedLockAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean(LockProvider.class)
  LeaseLockProvider leaseholdLockProvider(
      LeaseProvider leases, LeaseholdProperties properties, Environment environment) {
    String owner = properties.lockOwner();
    return LenientProperties.read("shedlock.ttl", () -> fastFailover(owner, environment))
        .map(template -> new LeaseLockProvider(leases, template))
        .orElseGet(() -> new LeaseLockProvider(leases, owner));
  }

  private static Optional<LeaseSettings> fastFailover(String owner, Environment environment) {
    return LeaseholdProperties.text(
            Binder.get(environment).bind("leasehold.shedlock.ttl", String.class).orElse(null))
        .map(ttl -> LeaseSettings.of("shedlock", owner, LeaseholdProperties.parseDuration(ttl)));
  }
}
