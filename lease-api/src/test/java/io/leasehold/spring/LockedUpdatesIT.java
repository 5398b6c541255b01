package io.leasehold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.fencing.DatabaseServer;
import io.leasehold.fencing.NeedsPostgres;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.testing.ExclusiveLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** Two deposits on PostgreSQL, each with a lock and a transactional method. */
@NeedsPostgres
final class LockedUpdatesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final LeaseSettings SETTINGS = LeaseSettings.of("locks/", "a", TIMEOUT);
  private static final String BALANCE = "select balance from account";

  @AutoClose private static DatabaseServer server;

  @AutoClose private final InMemoryLeases leases = InMemoryLeases.create();
  private final DataSource database = DatabaseServer.postgresDataSource(server.url());
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  private final Service service = transactionalService();

  interface Guard {
    void run(LeaseProvider leases, Runnable work);
  }

  interface Service {
    @Transactional
    void run(Runnable work);
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = DatabaseServer.postgres(directory);
  }

  @BeforeEach
  void createAccount() {
    jdbc.execute("drop table if exists account; create table account as select 0 as balance");
  }

  /** The second deposit reads between the first one's unlock and its commit. */
  @ParameterizedTest
  @MethodSource("locks")
  void lockInsideTheTransactionFailsInsteadOfLosingAnUpdate(Guard lock) throws Exception {
    CompletableFuture<Void> unlocked = new CompletableFuture<>();
    CompletableFuture<Void> readAgain = new CompletableFuture<>();

    var first =
        request(() ->
            service.run(() -> {
              locked(lock, () -> deposit(() -> {}));
              unlocked.complete(null);
              readAgain.join();
            }));
    assertThat(CompletableFuture.anyOf(unlocked, first)).succeedsWithin(TIMEOUT);
    var second =
        request(
            () -> service.run(() -> locked(lock, () -> deposit(() -> readAgain.complete(null)))));

    assertThat(first.thenCombine(second, Integer::sum))
        .as("the confirmed deposits equal the balance")
        .succeedsWithin(TIMEOUT)
        .isEqualTo((int) balanceAfter(second));
    assertThat(server.number(BALANCE)).isZero();
  }

  @ParameterizedTest
  @MethodSource("locks")
  void lockAroundTheTransactionLosesNoUpdate(Guard lock) throws Exception {
    Runnable deposits =
        () -> {
          for (int i = 0; i < 10; i++) {
            locked(lock, () -> service.run(() -> deposit(Thread::yield)));
          }
        };

    assertThat(request(deposits).thenCombine(request(deposits), Integer::sum))
        .succeedsWithin(TIMEOUT)
        .isEqualTo(2);
    assertThat(server.number(BALANCE)).isEqualTo(20);
  }

  private static long balanceAfter(CompletableFuture<?> request) throws Exception {
    assertThat(request).succeedsWithin(TIMEOUT);
    return server.number(BALANCE);
  }

  /** Completes with 1 if the work succeeds, and with 0 if its lock is rejected. */
  private static CompletableFuture<Integer> request(Runnable work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            work.run();
            return 1;
          } catch (IllegalStateException rejected) {
            assertThat(rejected).hasMessageContaining("take the lock around the transaction");
            return 0;
          }
        },
        task -> new Thread(task, "request").start());
  }

  private void deposit(Runnable afterRead) {
    int balance = jdbc.queryForObject(BALANCE, Integer.class);
    afterRead.run();
    jdbc.update("update account set balance = ?", balance + 1);
  }

  private void locked(Guard lock, Runnable work) {
    lock.run(leases, work);
  }

  static Stream<Named<Guard>> locks() {
    return Stream.concat(
        Stream.of(ExclusiveLock.values()).map(kind -> Named.<Guard>of(kind.name(), kind::run)),
        Stream.of(Named.<Guard>of("registry", LockedUpdatesIT::withRegistryLock)));
  }

  private static void withRegistryLock(LeaseProvider leases, Runnable work) {
    Lock lock = new LeaseLockRegistry(leases, SETTINGS).obtain("account");
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  private Service transactionalService() {
    TransactionManager manager = new JdbcTransactionManager(database);
    ProxyFactory proxy = new ProxyFactory((Service) Runnable::run);
    proxy.addAdvice(
        new TransactionInterceptor(manager, new AnnotationTransactionAttributeSource(false)));
    return (Service) proxy.getProxy();
  }
}
