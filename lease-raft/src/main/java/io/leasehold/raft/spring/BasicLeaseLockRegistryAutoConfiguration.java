package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.spring.BasicLeaseLockRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.locks.LockRegistry;

/** Configures a lock registry for Spring Integration 6, which has no {@code DistributedLock}. */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnMissingClass("org.springframework.integration.support.locks.DistributedLock")
@ConditionalOnSingleCandidate(LeaseProvider.class)
@Conditional(OnEnabledCondition.class)
@Import(LeaseholdProperties.class)
public final class BasicLeaseLockRegistryAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  BasicLeaseLockRegistry leaseLockRegistry(LeaseProvider leases, LeaseholdProperties properties) {
    return new BasicLeaseLockRegistry(
        leases, properties.lockSettings(), properties.allowsLocksInTransaction());
  }
}
