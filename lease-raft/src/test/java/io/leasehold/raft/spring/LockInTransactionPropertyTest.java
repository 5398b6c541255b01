package io.leasehold.raft.spring;

import static io.leasehold.testing.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.raft.RaftLeases;
import io.leasehold.spring.LeaseLockRegistry;
import io.leasehold.testing.ExclusiveLock;
import java.nio.file.Path;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The property that allows a context's locks inside a transaction. */
final class LockInTransactionPropertyTest {

  private static final String PROPERTY = "leasehold.locks.allow-in-transaction";

  @Test
  void lockInATransactionFailsUntilTheRemedyIsApplied() {
    application()
        .run(context ->
            assertThatIllegalStateException()
                .isThrownBy(() -> locksInTransaction(context))
                .withMessageContaining(PROPERTY + "=true"));

    application()
        .withPropertyValues(PROPERTY + "=true")
        .run(context -> assertThat(locksInTransaction(context)).isTrue());
  }

  @ParameterizedTest
  @EnumSource
  void propertyCoversEveryLockOfItsOwnContextOnly(ExclusiveLock kind) {
    ApplicationContextRunner application = withProvider(InMemoryLeases.create());

    application
        .withPropertyValues(PROPERTY + "=true")
        .run(allowing -> {
          LeaseProvider leases = allowing.getBean(LeaseProvider.class);
          assertThat(isAllowed(kind, leases)).isTrue();
          assertThat(isAllowed(kind, decorated(leases))).isTrue();
          withProvider(InMemoryLeases.create())
              .run(other ->
                  assertThat(isAllowed(kind, other.getBean(LeaseProvider.class))).isFalse());
        });
  }

  @ParameterizedTest
  @EnumSource
  void propertyEndsWithItsContextAlthoughTheProviderStaysOpen(ExclusiveLock kind) {
    try (InMemoryLeases leases = InMemoryLeases.create()) {
      withProvider(decorated(leases))
          .withPropertyValues(PROPERTY + "=true", "leasehold.enabled=false")
          .run(_ -> assertThat(isAllowed(kind, leases)).isTrue());

      assertThat(isAllowed(kind, leases)).isFalse();
    }
  }

  @Test
  void propertyCoversAMember(@TempDir Path directory) {
    withProvider(RaftLeases.startSingleNode(directory))
        .withPropertyValues(PROPERTY + "=true")
        .run(context ->
            assertThat(ExclusiveLock.values())
                .allMatch(kind -> isAllowed(kind, context.getBean(LeaseProvider.class))));
  }

  private static ApplicationContextRunner withProvider(LeaseProvider leases) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LocksInTransactionAutoConfiguration.class))
        .withBean(LeaseProvider.class, () -> leases);
  }

  /** Returns a decorator whose close leaves the provider open. */
  private static LeaseProvider decorated(LeaseProvider leases) {
    return proxy(
        LeaseProvider.class,
        (_, method, arguments) ->
            method.getName().equals("close") ? null : method.invoke(leases, arguments));
  }

  private static boolean isAllowed(ExclusiveLock kind, LeaseProvider leases) {
    try {
      new TransactionTemplate(new PseudoTransactionManager())
          .executeWithoutResult(_ -> kind.run(leases, () -> {}));
      return true;
    } catch (IllegalStateException rejected) {
      assertThat(rejected).hasMessageContaining(PROPERTY);
      return false;
    }
  }

  @Test
  void invalidValueFailsTheStart() {
    application()
        .withPropertyValues(PROPERTY + "=sometimes")
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(PROPERTY));
  }

  private static ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LeaseLockRegistryAutoConfiguration.class))
        .withBean(LeaseProvider.class, InMemoryLeases::create);
  }

  private static boolean locksInTransaction(ApplicationContext context) {
    Lock lock = context.getBean(LeaseLockRegistry.class).obtain("printer");
    return new TransactionTemplate(new PseudoTransactionManager())
        .execute(_ -> {
          boolean locked = lock.tryLock();
          lock.unlock();
          return locked;
        });
  }
}
