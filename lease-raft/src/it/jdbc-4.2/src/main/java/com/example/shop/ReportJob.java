package com.example.shop;

import io.leasehold.*;
import io.leasehold.singleton.Singleton;
import java.time.*;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.context.annotation.*;
import org.springframework.scheduling.support.CronExpression;

@Configuration
class ReportJob {
  @Bean
  @ConditionalOnExpression("'${report.cron}' != '-'")
  Singleton report(
      LeaseProvider leases,
      ReportService reports,
      @Value("${leasehold.id:shop}") String node,
      @Value("${report.cron}") String cron,
      @Value("${report.timeout:10m}") Duration timeout) {
    return Singleton.builder(leases, LeaseSettings.of("report", node, Duration.ofSeconds(10)))
        .calendar(ZoneId.of("Europe/Paris"), CronExpression.parse(cron)::next)
        .timeout(timeout)
        .shutdownGrace(Duration.ofMinutes(2))
        .build(reports::write);
  }
}
