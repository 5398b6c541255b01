package com.example.shop;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.fencing.FencingTable;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.spring.FencedTransactions;
import java.time.Duration;
import java.time.ZoneOffset;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.transaction.PlatformTransactionManager;

@SpringBootApplication
public class ShopApplication {

  public static void main(String[] args) {
    SpringApplication.run(ShopApplication.class, args);
  }

  @Bean
  FencedTransactions fenced(PlatformTransactionManager manager, DataSource database) {
    return new FencedTransactions(new FencingTable("fencing"), manager, database);
  }

  @Bean
  Singleton billing(
      LeaseProvider leases,
      Invoices invoices,
      @Value("${leasehold.id:shop}") String id,
      @Value("${billing.cron:0 0 3 1 * *}") String cron) {
    return Singleton.builder(leases, LeaseSettings.of("billing", id, Duration.ofSeconds(10)))
        .calendar(ZoneOffset.UTC, CronExpression.parse(cron)::next)
        .atLeastOnce()
        .build(invoices::writeAll);
  }

  @Bean
  Partitions mails(LeaseProvider leases, Outbox outbox, @Value("${leasehold.id:shop}") String id) {
    var settings = LeaseSettings.of("mails", id, Duration.ofSeconds(10));
    return Partitions.builder(leases, settings, Outbox.PARTITIONS).build(outbox::sendAll);
  }
}
