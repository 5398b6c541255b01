package com.example.admit;

import com.example.support.Postgres;
import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs release 10's test unchanged, with that release's tables and idle limit. */
@DirtiesContext
final class AdmitIT extends ReportServiceTest {

  @AutoClose private static Postgres database;

  @SpringBootApplication
  static class Application {
    @Bean
    LeaseProvider leases() {
      return InMemoryLeases.create();
    }
  }

  @BeforeAll
  static void createTables(@TempDir Path directory) throws IOException, SQLException {
    database = Postgres.start(directory);
    database.execute(
        """
        create table fencing (lease varchar(512) primary key, fencing_token bigint not null);
        create table reports (tick timestamp with time zone, page int);
        alter role postgres set idle_in_transaction_session_timeout = '5s';
        """);
  }

  @DynamicPropertySource
  static void configure(DynamicPropertyRegistry properties) {
    properties.add("spring.datasource.url", database::url);
    properties.add("report.cron", () -> "0 0 3 * * MON-FRI");
  }
}
