package com.example.oldest;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.shop.ShopApplication;
import com.example.support.FreePorts;
import com.example.support.Manual;
import com.example.support.Postgres;
import io.leasehold.spring.FencedLock;
import io.leasehold.spring.LeaseLockRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the manual's job and consumer on an auto-configured member. */
final class ManualProgramsIT {

  @Test
  void jobConsumerLockAndHealthWork(@TempDir Path data, @TempDir Path leases) throws Exception {
    assertThat(SpringBootVersion.getVersion()).startsWith("4.0.");
    try (Postgres database = Postgres.start(data)) {
      database.execute(
          Manual.fencingTable()
              + Manual.sql("jobs.md", "reports")
              + Manual.sql("tasks.md", "checkpoints")
              + "insert into orders (part, seq) values (2, 7)");

      try (ConfigurableApplicationContext shop =
          SpringApplication.run(
              ShopApplication.class,
              "--leasehold.id=n1",
              "--leasehold.members=n1=127.0.0.1:" + FreePorts.next(),
              "--leasehold.dir=" + leases,
              "--spring.datasource.url=" + database.url(),
              "--spring.flyway.enabled=false")) {
        awaitAsserted(() -> {
          assertThat(database.numbers("select count(*) from reports").getFirst()).isPositive();
          assertThat(database.numbers("select seq from invoices")).containsExactly(7L);
          assertThat(shop.getBean("leaseholdHealthIndicator", HealthIndicator.class).health())
              .hasFieldOrPropertyWithValue("status", Status.UP);
        });

        FencedLock lock = shop.getBean(LeaseLockRegistry.class).obtain("printer");
        lock.lock();
        try {
          assertThat(lock.fencingToken()).isPresent();
        } finally {
          lock.unlock();
        }
      }
    }
  }
}
