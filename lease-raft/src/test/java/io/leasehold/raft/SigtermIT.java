package io.leasehold.raft;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.fencing.DatabaseServer;
import io.leasehold.fencing.NeedsPostgres;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.store.ChildJvm;
import io.leasehold.store.FreeMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;

/** SIGTERM in the middle of a step loses nothing, however the work was started. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no SIGTERM")
final class SigtermIT {

  private static final int PARTS = 6;
  private static final List<String> KINDS =
      List.of("task", "partition", "tick", "async-tick", "at-least-once-tick");
  private static final Path STEPS = Path.of("steps");

  @TempDir private Path directory;

  enum Way {
    BEAN,
    AT_RUN_TIME_IN_SPRING,
    PLAIN_WITH_HOOK,
    PLAIN_WITHOUT_HOOK
  }

  @ParameterizedTest
  @EnumSource
  void everyKindOfWorkFinishesItsStep(Way way) throws Exception {
    Path steps = Files.createFile(directory.resolve(STEPS));

    terminateWhen(() -> Files.readAllLines(steps).size() == KINDS.size(), way.name());

    assertThat(Files.readAllLines(steps))
        .as(Files.readString(directory.resolve("log")))
        .containsExactlyInAnyOrderElementsOf(
            KINDS.stream()
                .flatMap(
                    kind -> IntStream.rangeClosed(1, PARTS).mapToObj(part -> kind + " " + part))
                .toList());
  }

  @Test
  @NeedsPostgres
  void workThatIsNoBeanKeepsSpringsConnectionPool(@TempDir Path data) throws Exception {
    try (DatabaseServer database = DatabaseServer.postgres(data)) {
      database.execute("create table steps (step text primary key)");
      Callable<Long> rows = () -> database.number("select count(*) from steps");

      terminateWhen(
          () -> rows.call() == KINDS.size(), Way.AT_RUN_TIME_IN_SPRING.name(), database.url());

      assertThat(rows.call()).isEqualTo((long) KINDS.size() * PARTS);
    }
  }

  private void terminateWhen(Callable<Boolean> inStep, String... arguments) throws Exception {
    Path log = directory.resolve("log");
    Process child = new ChildJvm(directory).start(log, Application.class.getName(), arguments);
    try {
      await().atMost(ofMinutes(2)).until(() -> inStep.call() || !child.isAlive());
      assertThat(child.isAlive()).as(Files.readString(log)).isTrue();
      child.destroy();
      assertThat(child.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      child.destroyForcibly().waitFor();
    }
  }

  /** The resource that the work writes to, which Spring closes. */
  interface Steps extends AutoCloseable {
    void write(String step) throws Exception;

    @Override
    void close();
  }

  static final class InFile implements Steps {
    private volatile boolean closed;

    @Override
    public void write(String step) throws IOException {
      assertThat(closed).as("closed").isFalse();
      Files.writeString(STEPS, step + "\n", CREATE, APPEND);
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  static final class InDatabase implements Steps {
    private final HikariDataSource pool = new HikariDataSource();

    InDatabase(String url) {
      pool.setJdbcUrl(url);
    }

    @Override
    public void write(String step) throws Exception {
      try (Connection connection = pool.getConnection();
          PreparedStatement insert = connection.prepareStatement("insert into steps values (?)")) {
        insert.setString(1, step);
        insert.executeUpdate();
      }
    }

    @Override
    public void close() {
      pool.close();
    }
  }

  @EnableAutoConfiguration
  static class Application {
    private static final CountDownLatch EXITING = new CountDownLatch(1);

    public static void main(String[] args) throws Exception {
      Runtime.getRuntime().addShutdownHook(new Thread(EXITING::countDown));
      Way way = Way.valueOf(args[0]);
      Steps steps = args.length > 1 ? new InDatabase(args[1]) : new InFile();
      MemberConfig config =
          MemberConfig.of("shop", "n1", FreeMembers.three().subList(0, 1), Path.of("data"));
      LeaseProvider leases =
          switch (way) {
            case BEAN, AT_RUN_TIME_IN_SPRING -> startSpring(config, steps, way == Way.BEAN);
            case PLAIN_WITH_HOOK -> RaftLeases.builder(config).closeOnJvmShutdown().start();
            case PLAIN_WITHOUT_HOOK -> RaftLeases.start(config);
          };
      if (way != Way.BEAN) {
        for (String kind : List.of("task", "tick", "async-tick", "at-least-once-tick")) {
          singleton(kind, leases, steps).start();
        }
        worker(leases, steps).start();
      }
    }

    private static LeaseProvider startSpring(MemberConfig config, Steps steps, boolean asBeans) {
      SpringApplication spring = new SpringApplication(Application.class);
      spring.addInitializers((GenericApplicationContext context) -> {
        context.registerBean(MemberConfig.class, () -> config);
        context.registerBean(
            Steps.class,
            () -> {
              context.getBean(LeaseProvider.class); // Spring destroys the newer bean first.
              return steps;
            });
        for (String kind : asBeans ? KINDS : List.<String>of()) {
          if (kind.equals("partition")) {
            context.registerBean(
                Partitions.class, () -> worker(context.getBean(LeaseProvider.class), steps));
          } else {
            context.registerBean(
                kind,
                Singleton.class,
                () -> singleton(kind, context.getBean(LeaseProvider.class), steps));
          }
        }
      });
      return spring.run("--leasehold.cluster=shop").getBean(LeaseProvider.class);
    }

    private static LeaseSettings settings(String name) {
      return LeaseSettings.of(name, "n1", ofMinutes(1));
    }

    private static Partitions worker(LeaseProvider leases, Steps steps) {
      return Partitions.builder(leases, settings("partition"), 1)
          .build(context -> step("partition", context, steps));
    }

    private static Singleton singleton(String kind, LeaseProvider leases, Steps steps) {
      Singleton.Builder builder = Singleton.builder(leases, settings(kind));
      if (kind.endsWith("tick")) {
        builder.every(ofHours(1)).clock(() -> Instant.EPOCH);
      }
      if (kind.startsWith("at-least-once")) {
        builder.atLeastOnce();
      }
      if (!kind.startsWith("async")) {
        return builder.build(context -> step(kind, context, steps));
      }
      return builder.buildAsync(context -> {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
          try {
            step(kind, context, steps);
            done.complete(true);
          } catch (Exception e) {
            done.completeExceptionally(e);
          }
        });
        return done;
      });
    }

    /** Never checks for a cancellation, and needs its lease for each part. */
    private static void step(String kind, SingletonContext context, Steps steps) throws Exception {
      steps.write(kind + " 1");
      EXITING.await();
      // An exit that waits only for the blocking ticks must not cover the other work by chance.
      int pauseMillis = kind.endsWith("tick") && !kind.startsWith("async") ? 100 : 700;
      for (int part = 2; part <= PARTS; part++) {
        await()
            .dontCatchUncaughtExceptions()
            .pollInSameThread()
            .during(ofMillis(pauseMillis))
            .until(context::isHeld);
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
        steps.write(kind + " " + part);
      }
    }
  }
}
