package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.shedlock.LeaseLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;

/**
 * Configures a ShedLock provider. Runs last, so that a provider from another auto-configuration is
 * kept: instances that lock in different stores would not exclude each other.
 */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnSingleCandidate(LeaseProvider.class)
@Conditional(OnEnabledCondition.class)
@Import(LeaseholdProperties.class)
public final class LeaseholdShedLockAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean(LockProvider.class)
  LeaseLockProvider leaseholdLockProvider(LeaseProvider leases, LeaseholdProperties properties) {
    String owner = properties.lockOwner();
    return properties
        .withTtl(Setting.SHEDLOCK_TTL, "shedlock", owner)
        .map(template -> new LeaseLockProvider(leases, template))
        .orElseGet(() -> new LeaseLockProvider(leases, owner));
  }
}
