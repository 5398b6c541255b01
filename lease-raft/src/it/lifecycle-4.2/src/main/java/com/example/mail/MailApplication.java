package com.example.mail;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;

/** Its tasks save checkpoints when they are cancelled, and its scheduler waits for a locked job. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1h")
public class MailApplication {

  private static final Duration TTL = Duration.ofSeconds(30);
  private static final CompletableFuture<Boolean> SCHEDULER_WAITS = new CompletableFuture<>();

  public static void main(String[] args) {
    SpringApplication.run(MailApplication.class, args);
  }

  /** Runs for as long as a graceful shutdown allows. */
  @Component
  public static class Export {
    @Scheduled(initialDelay = 0)
    @SchedulerLock(name = "export")
    public void run() {
      System.out.println("Running export");
      SCHEDULER_WAITS.join();
    }
  }

  @Bean
  ThreadPoolTaskScheduler taskScheduler() {
    ThreadPoolTaskScheduler scheduler =
        new ThreadPoolTaskScheduler() {
          @Override
          public void shutdown() {
            SCHEDULER_WAITS.complete(true);
            super.shutdown();
          }
        };
    scheduler.setWaitForTasksToCompleteOnShutdown(true);
    scheduler.setAwaitTerminationSeconds(60);
    return scheduler;
  }

  /** Starts with the context. */
  @Bean
  Singleton digest(LeaseProvider leases, StringRedisTemplate redis) {
    return Singleton.builder(leases, LeaseSettings.of("digest", "mail", TTL))
        .build(work -> consume("digest", work, redis));
  }

  /** Starts immediately, and still stops with the context. */
  @Bean
  Partitions outbox(LeaseProvider leases, StringRedisTemplate redis) {
    return Partitions.builder(leases, LeaseSettings.of("outbox", "mail", TTL), 6)
        .start(work -> consume("outbox-" + work.partition(), work, redis));
  }

  private static void consume(String name, SingletonContext work, StringRedisTemplate redis)
      throws InterruptedException {
    Checkpoint checkpoint = new Checkpoint(redis, name, work.fencingToken());
    System.out.println("Running " + name + " from " + checkpoint.load());
    try {
      while (work.checkAlive()) {
        Thread.sleep(100); // Process messages here.
      }
    } finally {
      checkpoint.save("checkpoint-" + work.fencingToken());
    }
  }
}
