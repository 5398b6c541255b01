package com.example.cancellation;

import static com.example.support.JavaProcess.TIMEOUT;
import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.example.support.Postgres;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonTask;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** Tasks with a plain {@code @Transactional} method, on HikariCP and a real PostgreSQL. */
final class CancelledTransactionIT {

  private static final LeaseSettings SETTINGS =
      LeaseSettings.of("pages", "n1", Duration.ofMinutes(2));
  private static final Duration SHORT_GRACE = Duration.ofMillis(100);
  private static final long OPEN = 1;
  private static final long OTHER_THREAD = 2;
  private static final long CHECKPOINT = 3;

  @AutoClose private static Postgres database;

  @EnableAutoConfiguration
  @Import(Pages.class)
  static class Application {}

  static class OwnJdbc {
    @Bean
    PlatformTransactionManager manager(DataSource source) {
      return new DataSourceTransactionManager(source);
    }
  }

  static class OwnJpa {
    @Bean
    PlatformTransactionManager manager(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }
  }

  enum Manager {
    BOOTS_JDBC,
    BOOTS_JPA,
    OWN_JDBC,
    OWN_JPA
  }

  enum Work {
    TICK,
    SINGLETON,
    PARTITION
  }

  enum Cause {
    LOSS,
    END_OF_GRACE,
    TIMEOUT
  }

  @BeforeAll
  static void createTable(@TempDir Path data) throws IOException, SQLException {
    database = Postgres.start(data);
    database.execute("create table pages (number int primary key)");
  }

  @BeforeEach
  void clearTable() throws SQLException {
    database.execute("delete from pages");
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheOpenTransactionOfTheTaskRollsBack(Manager manager) throws Exception {
    try (var application = application(manager).run()) {
      for (Work work : Work.values()) {
        for (Cause cause : Cause.values()) {
          if (cause != Cause.TIMEOUT || work == Work.TICK) {
            assertRollsBack(application, work, cause, InterruptedException.class);
            assertRollsBack(application, work, cause, CancellationException.class);
          }
        }
      }
    }
  }

  private void assertRollsBack(
      ConfigurableApplicationContext application, Work work, Cause cause, Class<?> failure)
      throws Exception {
    clearTable();
    Pages pages = application.getBean(Pages.class);
    Task task = new Task(pages, failure == InterruptedException.class);
    LeaseProvider leases = application.getBean(LeaseProvider.class);
    try (AutoCloseable running = start(leases, work, cause, task)) {
      SingletonContext context = task.awaitTransaction();
      pages.writeThen(
          (int) OTHER_THREAD,
          context,
          _ -> {
            switch (cause) {
              case LOSS -> {
                String lease =
                    context instanceof PartitionContext p ? p.leaseName() : SETTINGS.name();
                var _ = leases.inspector().revoke(lease, context.fencingToken(), "test");
              }
              case END_OF_GRACE -> running.close();
              case TIMEOUT -> {}
            }
            assertThat(task.ended).succeedsWithin(TIMEOUT);
          });
    }

    assertThat(stored()).as("%s at %s", work, cause).containsExactly(OTHER_THREAD, CHECKPOINT);
    assertThat(task.ended.join()).containsInstanceOf(failure);
  }

  @ParameterizedTest
  @EnumSource(names = {"BOOTS_JPA", "OWN_JDBC"})
  void beanThatOutlastsTheShutdownRollsBack(Manager manager) throws SQLException {
    try (var application = startWithBean(manager, "2s")) {
      application.getBean(Task.class).awaitTransaction();
    }

    assertThat(stored()).containsExactly(CHECKPOINT);
  }

  @Test
  void beanThatFinishesWithinItsGraceCommits() throws SQLException {
    try (var application = startWithBean(Manager.BOOTS_JPA, "60s")) {
      Task task = application.getBean(Task.class);
      task.awaitTransaction().onCancel(task.finish::countDown);
    }

    assertThat(stored()).containsExactly(OPEN, CHECKPOINT);
  }

  private static ConfigurableApplicationContext startWithBean(Manager manager, String limit) {
    return application(manager)
        .initializers((GenericApplicationContext context) -> {
          context.registerBean(Task.class, () -> new Task(context.getBean(Pages.class), true));
          context.registerBean(
              Singleton.class,
              () ->
                  Singleton.builder(context.getBean(LeaseProvider.class), SETTINGS)
                      .build(context.getBean(Task.class)));
        })
        .run("--spring.lifecycle.timeout-per-shutdown-phase=" + limit);
  }

  private static SpringApplicationBuilder application(Manager manager) {
    var builder =
        new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE)
            .initializers((GenericApplicationContext context) ->
                context.registerBean(LeaseProvider.class, InMemoryLeases::create))
            .properties(
                "spring.datasource.url=" + database.url(),
                "spring.flyway.enabled=false",
                "spring.data.jpa.repositories.enabled=false");
    String withoutJpa =
        "spring.autoconfigure.exclude="
            + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration";
    return switch (manager) {
      case BOOTS_JDBC -> builder.properties(withoutJpa);
      case BOOTS_JPA -> builder;
      case OWN_JDBC -> builder.properties(withoutJpa).sources(OwnJdbc.class);
      case OWN_JPA -> builder.sources(OwnJpa.class);
    };
  }

  private static AutoCloseable start(LeaseProvider leases, Work work, Cause cause, Task task) {
    Singleton.Builder builder = Singleton.builder(leases, SETTINGS).shutdownGrace(SHORT_GRACE);
    return switch (work) {
      case TICK ->
          builder
              .every(Duration.ofSeconds(1))
              .timeout(cause == Cause.TIMEOUT ? Duration.ofSeconds(2) : TIMEOUT)
              .start(task);
      case SINGLETON -> builder.start(task);
      case PARTITION ->
          Partitions.builder(leases, SETTINGS, 1).shutdownGrace(SHORT_GRACE).start(task::run);
    };
  }

  private static List<Long> stored() throws SQLException {
    return database.numbers("select number from pages order by number");
  }

  /** Waits inside a transaction, and then saves a checkpoint. Later runs do nothing. */
  private static final class Task implements SingletonTask {
    final CountDownLatch finish = new CountDownLatch(1);
    final CompletableFuture<Optional<Throwable>> ended = new CompletableFuture<>();
    private final CompletableFuture<SingletonContext> open = new CompletableFuture<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private final Pages pages;
    private final boolean throwsInterrupt;

    Task(Pages pages, boolean throwsInterrupt) {
      this.pages = pages;
      this.throwsInterrupt = throwsInterrupt;
    }

    @Override
    public void run(SingletonContext context) {
      if (!started.getAndSet(true)) {
        Throwable failure = catchThrowable(() -> pages.writeThen((int) OPEN, context, this::block));
        pages.write((int) CHECKPOINT);
        ended.complete(Optional.ofNullable(failure));
      }
    }

    private void block(SingletonContext context) throws InterruptedException {
      open.complete(context);
      try {
        finish.await();
      } catch (InterruptedException e) {
        if (throwsInterrupt) {
          throw e;
        }
      }
    }

    SingletonContext awaitTransaction() {
      awaitUntil(open::isDone);
      return open.join();
    }
  }
}
