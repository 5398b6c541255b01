package com.example.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.group.JobGroup;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.testing.DocumentedJava;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The group follows the cluster's virtual time, and its ticks use real threads. */
final class TenantReportsTest {

  private static final Path PAGE = Path.of("../docs/tenants.md");

  @Test
  void pageShowsTheTestedSource() throws IOException {
    String source =
        Files.readString(Path.of("src/test/java/com/example/tenants/TenantReports.java"));

    assertThat(PAGE).content().contains(source.substring(source.indexOf("@Configuration")));
  }

  @Test
  void pageCompilesWithItsOwnImports(@TempDir Path directory) throws IOException {
    assertThat(DocumentedJava.assertCompiles(List.of(PAGE), "", directory)).isOne();
  }

  @Test
  void eachTenantWithAValidZoneGetsItsReport() throws IOException {
    String url = "jdbc:h2:mem:tenants;MODE=PostgreSQL;DB_CLOSE_DELAY=-1";
    JdbcClient jdbc = JdbcClient.create(new DriverManagerDataSource(url));
    Files.readAllLines(PAGE).stream()
        .filter(line -> line.startsWith("create table"))
        .forEach(line -> jdbc.sql(line).update());
    jdbc.sql("insert into tenants values ('acme', 'UTC'), ('typo', 'Mars'), ('west', 'Asia/Tokyo')")
        .update();
    VirtualTime time = new VirtualTime();
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
        JobGroup group = new TenantReports(jdbc).reports(cluster.node("a"), "a")) {
      time.advance(Duration.ofMinutes(179));
      group.start();
      time.advance(Duration.ofMinutes(1));

      var reports = jdbc.sql("select tenant || ' ' || due from tenant_reports").query(String.class);
      await().untilAsserted(() -> assertThat(reports.list()).containsExactly("acme 1970-01-01"));
      assertThat(group.statistics().jobs()).containsOnlyKeys("acme", "west");
      assertThat(group.statistics().failingKeys()).containsExactly("typo");
    }
  }
}
