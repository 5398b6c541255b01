package io.leasehold.raft.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Rolls back the transactions of aborted tasks. Like the lifecycle, it works with any provider,
 * also if {@code leasehold.enabled} is false.
 */
@AutoConfiguration
@ConditionalOnClass(TransactionExecutionListener.class)
final class LeaseholdTransactionAutoConfiguration {

  @Bean
  static AbortPostProcessor leaseholdAbortPostProcessor() {
    return new AbortPostProcessor();
  }
}
