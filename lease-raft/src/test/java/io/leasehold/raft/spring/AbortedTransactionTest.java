package io.leasehold.raft.spring;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Each task aborts itself at a chosen point. The JPA example's {@code CancelledTransactionIT} has
 * the usual cases, on a real database.
 */
final class AbortedTransactionTest {

  private static final LeaseSettings SETTINGS = LeaseSettings.of("report", "a", ofMinutes(5));

  @AutoClose private final LeaseProvider leases = InMemoryLeases.create();
  private final Singleton.Builder builder =
      Singleton.builder(leases, SETTINGS).shutdownGrace(Duration.ZERO);
  private final RecordedTransactions manager = new RecordedTransactions();
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(LeaseholdTransactionAutoConfiguration.class));
  private PlatformTransactionManager bean = manager;
  private Service service;
  private Singleton singleton;
  private volatile SingletonContext context;

  @Test
  void earlyReturnRollsBackWithAnExceptionAndAWarning() {
    try (RecordedLog log = RecordedLog.of("io.leasehold.raft.spring.AbortListener")) {
      onTask(() -> assertCommitFails(this::loseLease, "lost the lease"));

      assertThat(log.warningsWith("singleton-report, because its task lost the lease")).hasSize(1);
    }
    assertThat(manager.ends).containsExactly("rollback");
  }

  @Test
  void taskKeepsItsOwnCheckedException() {
    onTask(() ->
        assertThatThrownBy(() ->
                service.run(() -> {
                  stop();
                  throw new IOException();
                }))
            .isInstanceOf(IOException.class));

    assertThat(manager.ends).containsExactly("rollback");
  }

  @Test
  void checkedExceptionOfARunningTaskStillCommits() {
    onTask(() -> assertThatThrownBy(() -> service.run(this::fail)).isInstanceOf(IOException.class));

    assertThat(manager.ends).containsExactly("commit");
  }

  @Test
  void interruptThatWasPendingAtTheBeginRollsBack() {
    onTask(() -> {
      stop();
      assertThatThrownBy(() -> service.run(() -> new CompletableFuture<>().get()))
          .isInstanceOf(InterruptedException.class);
    });

    assertThat(manager.ends).containsExactly("rollback");
  }

  @Test
  void applicationsRuleAppliesOnlyToALaterTransaction() {
    onTask(() -> {
      assertThatThrownBy(() ->
              service.commitAlways(() -> {
                stop();
                fail();
              }))
          .isInstanceOf(CancellationException.class);
      assertThatThrownBy(() -> service.commitAlways(this::fail)).isInstanceOf(IOException.class);
    });

    assertThat(manager.ends).containsExactly("rollback", "commit");
  }

  @Test
  void laterTransactionSurvivesACheckedExceptionOfAMethodThatJoinedIt() {
    manager.onBegin = () -> manager.joins = true;

    onTask(() -> {
      stop();
      service.run(
          () -> assertThatThrownBy(() -> service.run(this::fail)).isInstanceOf(IOException.class));
    });

    assertThat(manager.ends).containsExactly("commit");
  }

  @Test
  void newTransactionInsideAnAbortedOneCommits() {
    onTask(() ->
        assertCommitFails(
            () -> {
              stop();
              service.run(() -> {}); // The fake joins no transaction.
            },
            "shutdownGrace"));

    assertThat(manager.ends).containsExactly("commit", "rollback");
  }

  @Test
  void lossAbortsTheCheckpointOfAStoppedTask() {
    onTask(() -> {
      stop();
      assertCommitFails(this::loseLease, "lost the lease");
      service.run(() -> {});
    });

    assertThat(manager.ends).containsExactly("rollback", "commit");
  }

  @Test
  void abortDuringTheWaitForAConnectionRollsBack() {
    manager.onBegin = this::stop;

    onTask(() -> assertCommitFails(() -> {}, "shutdownGrace"));

    assertThat(manager.ends).containsExactly("rollback");
  }

  @Test
  void abortDuringACallbackRollsBack() {
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            stop();
          }
        };

    onTask(() ->
        assertCommitFails(
            () -> TransactionSynchronizationManager.registerSynchronization(callback),
            "shutdownGrace"));

    assertThat(manager.ends).containsExactly("rollback");
  }

  @Test
  void transactionWithinTheGraceCommits() {
    builder.shutdownGrace(ofMinutes(1));

    onTask(() -> service.run(this::stop));

    assertThat(manager.ends).containsExactly("commit");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void taskThatIsNeverInterruptedCommitsItsStep(boolean loss) {
    builder.interruptOnCancel(false);

    onTask(() -> service.run(loss ? this::loseLease : this::stop));

    assertThat(manager.ends).containsExactly("commit");
  }

  @Test
  void managerMayHaveAProxyFixedListenersAndNoSynchronization() {
    TransactionExecutionListener own = new TransactionExecutionListener() {};
    manager.setTransactionExecutionListeners(List.of(own));
    manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
    bean = (PlatformTransactionManager) new ProxyFactory(manager).getProxy();

    onTask(() -> assertCommitFails(this::stop, "shutdownGrace"));

    assertThat(manager.ends).containsExactly("rollback");
    assertThat(manager.getTransactionExecutionListeners()).contains(own);
  }

  @Test
  void applicationNeedsNoTransactions() {
    runner
        .withClassLoader(new FilteredClassLoader("org.springframework.transaction"))
        .run(application ->
            assertThat(application).hasNotFailed().doesNotHaveBean("leaseholdAbortPostProcessor"));
  }

  private void assertCommitFails(ThrowingCallable work, String cause) {
    assertThatThrownBy(() -> service.run(work))
        .isInstanceOf(CancellationException.class)
        .hasMessageContaining(cause);
  }

  private void fail() throws IOException {
    throw new IOException();
  }

  private void stop() {
    var _ = singleton.stop();
    while (!context.isCancelled()) { // A blocking wait would consume the interrupt.
      Thread.onSpinWait();
    }
  }

  private void loseLease() {
    var _ = leases.inspector().revoke(SETTINGS.name(), context.fencingToken(), "test");
    while (context.isHeld()) {
      Thread.onSpinWait();
    }
  }

  private void onTask(ThrowingCallable body) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    singleton =
        builder.build(run -> {
          if (context == null) {
            context = run;
            try {
              body.call();
              ended.complete(null);
            } catch (Throwable failure) {
              ended.completeExceptionally(failure);
            }
          }
        });
    runner
        .withUserConfiguration(Application.class)
        .withBean(PlatformTransactionManager.class, () -> bean)
        .withBean(Service.class)
        .run(application -> {
          service = application.getBean(Service.class);
          singleton.start();
          assertThat(ended).succeedsWithin(ofMinutes(1));
        });
  }

  @EnableTransactionManagement
  static class Application {}

  static class Service {
    @Transactional
    public void run(ThrowingCallable work) throws Throwable {
      work.call();
    }

    @Transactional(noRollbackFor = Exception.class)
    public void commitAlways(ThrowingCallable work) throws Throwable {
      work.call();
    }
  }

  /** Like JDBC's manager, it has a resource, and runs without spring-orm on the class path. */
  private static final class RecordedTransactions extends AbstractPlatformTransactionManager
      implements ResourceTransactionManager {
    final List<String> ends = new CopyOnWriteArrayList<>();
    Runnable onBegin = () -> {};
    boolean joins;

    @Override
    public Object getResourceFactory() {
      return this;
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
      return joins;
    }

    @Override
    protected void doSetRollbackOnly(DefaultTransactionStatus status) {
      ends.add("rollback-only");
    }

    @Override
    protected Object doGetTransaction() {
      return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
      onBegin.run();
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      ends.add("commit");
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
      ends.add("rollback");
    }
  }
}
