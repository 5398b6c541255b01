package io.leasehold.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseSettings;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.singleton.Singleton;
import io.leasehold.testing.ExclusiveLock;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.integration.aggregator.AggregatingMessageHandler;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Where a lock is rejected because of a transaction, and where it must not. */
final class LockInTransactionTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final LeaseSettings SETTINGS = LeaseSettings.of("locks/", "a", TTL);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryLeases leases = InMemoryCluster.onVirtualTime(time).node("n1");
  private final LeaseLockRegistry registry = new LeaseLockRegistry(leases, SETTINGS);
  private final FencedLock lock = registry.obtain("printer");
  private final JdbcTransactionManager manager =
      new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
  private final TransactionTemplate writing = new TransactionTemplate(manager);

  @Test
  void everyWayToLockFailsWithTheRemediesAndLeavesNothingHeld() {
    List<ThrowingCallable> ways =
        List.of(
            lock::lock,
            lock::lockInterruptibly,
            lock::tryLock,
            () -> lock.lock(TTL.multipliedBy(2)),
            () -> lock.tryLock(1, SECONDS),
            () -> lock.tryLock(TTL, TTL),
            () -> registry.executeLocked("printer", () -> {}));

    inTransaction(() -> {
      for (ThrowingCallable way : ways) {
        assertThatIllegalStateException()
            .isThrownBy(way)
            .withMessageContainingAll(
                "locks/printer",
                "take the lock around the transaction",
                "leasehold.locks.allow-in-transaction=true",
                "allowInTransaction");
      }
    });

    assertThat(registry.table.locals).isEmpty();
    assertThat(leases.inspector().find("locks/printer").toCompletableFuture().join()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void exclusiveLockFailsAndLeavesNothingHeld(ExclusiveLock kind) {
    inTransaction(() ->
        assertThatIllegalStateException()
            .isThrownBy(() -> kind.run(leases, () -> {}))
            .withMessageContainingAll(
                "account", "take the lock around the transaction", "allow-in-transaction=true"));

    assertThat(leases.inspector().list().toCompletableFuture().join()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void exclusiveLockWorksAroundAWritingAndInsideAReadOnlyTransaction(ExclusiveLock kind) {
    TransactionTemplate reading = new TransactionTemplate(manager);
    reading.setReadOnly(true);
    TransactionTemplate outside = new TransactionTemplate(manager);
    outside.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
    List<String> ran = new ArrayList<>();

    kind.run(leases, () -> inTransaction(() -> ran.add("around")));
    reading.executeWithoutResult(_ -> kind.run(leases, () -> ran.add("reading")));
    inTransaction(
        () -> outside.executeWithoutResult(_ -> kind.run(leases, () -> ran.add("suspended"))));

    assertThat(ran).containsExactly("around", "reading", "suspended");
  }

  @Test
  void sharedAccessPlainLeasesShedLockAndRecipesWorkInATransaction() {
    List<String> ran = new ArrayList<>();

    inTransaction(() -> {
      assertThat(ReadWriteLease.of(leases, SETTINGS).acquireReadAsync(TTL)).isCompleted();
      assertThat(LeaseSemaphore.of(leases, SETTINGS, 2).acquireAsync(TTL)).isCompleted();
      assertThat(leases.lease(SETTINGS.withName("plain")).acquire()).isCompletedWithValue(true);
      var shedLock = new LockConfiguration(Instant.now(), "report", TTL, Duration.ZERO);
      new LeaseLockProvider(leases, "a").lock(shedLock).orElseThrow().unlock();
      Singleton.builder(leases, SETTINGS.withName("leader"))
          .timer(time)
          .startAsync(_ -> {
            ran.add("task");
            return new CompletableFuture<>();
          });
      time.runDue();
    });

    assertThat(ran).containsExactly("task");
  }

  @Test
  void onlyTheLockTakenAroundTheTransactionCanBeReenteredInIt() {
    assertThat(lock.tryLock()).isTrue();

    inTransaction(() -> {
      assertThat(locksAndUnlocks(registry.obtain("printer"))).isTrue();
      assertThatIllegalStateException().isThrownBy(registry.obtain("scanner")::lock);
    });

    assertThat(lock.checkAlive()).isTrue();
  }

  @Test
  void readOnlyTransactionCanLock() {
    TransactionTemplate reading = new TransactionTemplate(manager);
    reading.setReadOnly(true);

    reading.executeWithoutResult(_ -> assertThat(locksAndUnlocks(lock)).isTrue());
  }

  @Test
  void codeThatSuspendsTheTransactionCanLock() {
    TransactionTemplate outside = new TransactionTemplate(manager);
    outside.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

    inTransaction(
        () -> outside.executeWithoutResult(_ -> assertThat(locksAndUnlocks(lock)).isTrue()));
  }

  /**
   * A {@code TransactionalEventListener} runs in this callback, where Spring would only log a
   * rejection.
   */
  @Test
  void listenerAfterTheCommitCanLock() {
    List<Boolean> locked = new ArrayList<>();

    inTransaction(() ->
        TransactionSynchronizationManager.registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void afterCompletion(int status) {
                locked.add(locksAndUnlocks(lock));
              }
            }));

    assertThat(locked).containsExactly(true);
  }

  @Test
  void aggregatorInATransactionNeedsARegistryThatAllowsIt() {
    assertThatThrownBy(() -> aggregateInTransaction(registry))
        .rootCause()
        .hasMessageContaining("allow-in-transaction");

    assertThat(aggregateInTransaction(new LeaseLockRegistry(leases, SETTINGS, true))).hasSize(1);
  }

  private List<Message<?>> aggregateInTransaction(LockRegistry<?> locks) {
    QueueChannel output = new QueueChannel();
    var aggregator = new AggregatingMessageHandler(group -> group.size());
    aggregator.setLockRegistry(locks);
    aggregator.setOutputChannel(output);
    inTransaction(() ->
        aggregator.handleMessage(
            MessageBuilder.withPayload("page").pushSequenceDetails("order", 1, 1).build()));
    return output.clear();
  }

  private void inTransaction(Runnable work) {
    writing.executeWithoutResult(_ -> work.run());
  }

  private static boolean locksAndUnlocks(Lock lock) {
    boolean locked = lock.tryLock();
    lock.unlock();
    return locked;
  }
}
