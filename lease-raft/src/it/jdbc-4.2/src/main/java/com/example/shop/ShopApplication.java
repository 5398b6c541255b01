package com.example.shop;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.fencing.FencingTable;
import io.leasehold.partition.PartitionTask;
import io.leasehold.partition.Partitions;
import io.leasehold.spring.FencedTransactions;
import java.time.Duration;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.PlatformTransactionManager;

@SpringBootApplication
public class ShopApplication {

  public static void main(String[] args) {
    SpringApplication.run(ShopApplication.class, args);
  }

  @Bean // from io.leasehold.spring and io.leasehold.fencing
  FencedTransactions fenced(PlatformTransactionManager manager, DataSource database) {
    return new FencedTransactions(new FencingTable("fencing"), manager, database);
  }

  @Bean
  Partitions orders(
      LeaseProvider leases, PartitionTask consumer, @Value("${leasehold.id:shop}") String id) {
    return Partitions.builder(leases, LeaseSettings.of("orders", id, Duration.ofSeconds(10)), 6)
        .build(consumer);
  }
}
