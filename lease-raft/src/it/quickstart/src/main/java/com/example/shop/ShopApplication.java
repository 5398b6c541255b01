package com.example.shop;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import java.time.Duration;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "30s")
public class ShopApplication {

  public static void main(String[] args) {
    SpringApplication.run(ShopApplication.class, args);
  }

  @Scheduled(cron = "*/5 * * * * *")
  @SchedulerLock(name = "report", lockAtLeastFor = "4s")
  public void report() {
    System.out.println("Sent the report");
  }

  @Bean
  Partitions orders(LeaseProvider leases, @Value("${leasehold.id:shop}") String id) {
    return Partitions.builder(leases, LeaseSettings.of("orders", id, Duration.ofSeconds(10)), 6)
        .build(ShopApplication::consume);
  }

  static void consume(PartitionContext work) throws InterruptedException {
    System.out.println("Consuming " + work.partition() + " with token " + work.fencingToken());
    try {
      while (work.checkAlive()) {
        Thread.sleep(500); // Process this partition's next messages here.
      }
    } finally {
      System.out.println("Stopped " + work.partition());
    }
  }
}
