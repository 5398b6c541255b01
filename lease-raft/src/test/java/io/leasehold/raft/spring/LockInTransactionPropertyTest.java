package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.spring.BasicLeaseLockRegistry;
import io.leasehold.spring.LeaseLockRegistry;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The property that lets the auto-configured registries lock inside a transaction. */
final class LockInTransactionPropertyTest {

  private static final String PROPERTY = "leasehold.locks.allow-in-transaction";

  @ParameterizedTest
  @ValueSource(classes = {LeaseLockRegistry.class, BasicLeaseLockRegistry.class})
  void lockInATransactionFailsUntilTheRemedyIsApplied(Class<? extends LockRegistry<?>> type) {
    application(type)
        .run(context ->
            assertThatIllegalStateException()
                .isThrownBy(() -> locksInTransaction(context, type))
                .withMessageContaining(PROPERTY + "=true"));

    application(type)
        .withPropertyValues(PROPERTY + "=true")
        .run(context -> assertThat(locksInTransaction(context, type)).isTrue());
  }

  @Test
  void invalidValueFailsTheStart() {
    application(LeaseLockRegistry.class)
        .withPropertyValues(PROPERTY + "=sometimes")
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(PROPERTY));
  }

  private static ApplicationContextRunner application(Class<?> registry) {
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withConfiguration(
                AutoConfigurations.of(
                    LeaseLockRegistryAutoConfiguration.class,
                    BasicLeaseLockRegistryAutoConfiguration.class))
            .withBean(LeaseProvider.class, InMemoryLeases::create);
    return registry == BasicLeaseLockRegistry.class
        ? application.withClassLoader(new FilteredClassLoader(DistributedLock.class))
        : application;
  }

  private static boolean locksInTransaction(
      ApplicationContext context, Class<? extends LockRegistry<?>> type) {
    Lock lock = context.getBean(type).obtain("printer");
    return new TransactionTemplate(new PseudoTransactionManager())
        .execute(status -> {
          boolean locked = lock.tryLock();
          lock.unlock();
          return locked;
        });
  }
}
