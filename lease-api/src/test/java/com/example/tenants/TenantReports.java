package com.example.tenants;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.group.JobGroup;
import io.leasehold.group.Schedule;
import io.leasehold.singleton.SingletonContext;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;

@Configuration
class TenantReports {
  record Tenant(String id, String zone) {}

  private final JdbcClient jdbc;

  TenantReports(JdbcClient jdbc) {
    this.jdbc = jdbc;
  }

  @Bean
  JobGroup reports(LeaseProvider leases, @Value("${leasehold.id:shop}") String node) {
    LeaseSettings settings = LeaseSettings.of("report", node, Duration.ofSeconds(10));
    return JobGroup.builder(leases, settings, this::tenants, Tenant::id)
        .schedule(tenant -> Schedule.daily(LocalTime.of(3, 0), ZoneId.of(tenant.zone())))
        .atLeastOnce()
        .build(this::report);
  }

  private List<Tenant> tenants() {
    return jdbc.sql("select id, zone from tenants").query(Tenant.class).list();
  }

  private void report(Tenant tenant, SingletonContext context) {
    LocalDate date = LocalDate.ofInstant(context.tickTime(), ZoneId.of(tenant.zone()));
    jdbc.sql("insert into tenant_reports values (?, ?) on conflict do nothing")
        .params(tenant.id(), date)
        .update();
  }
}
