package com.example.shop;

import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

final class ShutdownIT {

  private static final CountDownLatch RUNNING = new CountDownLatch(2);
  private static final CompletableFuture<Boolean> FINISH = new CompletableFuture<>();

  /** Two jobs that ignore interrupts, as blocking I/O does. */
  @EnableAutoConfiguration
  @EnableScheduling
  @EnableSchedulerLock(defaultLockAtMostFor = "10m")
  static class SlowJobs {

    private final Lock lock;

    SlowJobs(BeanFactory beans) {
      this.lock = beans.getBean(LockRegistry.class).obtain("import");
    }

    @Scheduled(initialDelay = 0)
    @SchedulerLock(name = "export")
    public void underShedLock() {
      RUNNING.countDown();
      FINISH.join();
    }

    @Scheduled(initialDelay = 0)
    public void underRegistryLock() {
      lock.lock();
      try {
        RUNNING.countDown();
        FINISH.join();
      } finally {
        lock.unlock();
      }
    }
  }

  @AfterAll
  static void finishJobs() {
    FINISH.complete(true);
  }

  @Test
  void jobsThatOutlastTheShutdownKeepTheirLocks(@TempDir Path directory) throws Exception {
    MemberConfig config;
    try (var application =
        SingleNode.start(
            SlowJobs.class,
            directory,
            "leasehold.locks.ttl=10m",
            "leasehold.close-timeout=1m",
            "management.health.leasehold.enabled=false",
            "spring.lifecycle.timeout-per-shutdown-phase=200ms",
            "spring.main.web-application-type=none",
            "spring.task.scheduling.pool.size=2")) {
      assertThat(application.containsBean("leaseholdHealthIndicator")).isFalse();
      config = application.getBean(MemberConfig.class);
      assertThat(acquire(application.getBean(RaftLeases.class), "idle")).isTrue();
      awaitUntil(() -> RUNNING.getCount() == 0);
    }

    try (RaftLeases next = RaftLeases.start(config)) {
      assertThat(acquire(next, "idle")).as("a lease marked with releaseOnClose is free").isTrue();
      assertThat(acquire(next, "export")).as("the ShedLock lock is free").isFalse();
      assertThat(acquire(next, "locks/import")).as("the registry lock is free").isFalse();
    }
  }

  private static boolean acquire(RaftLeases leases, String name) {
    LeaseSettings settings =
        LeaseSettings.of(name, "test", Duration.ofMinutes(10)).withAcquireRetries(1);
    var lease = leases.lease(settings);
    lease.releaseOnClose();
    return lease.acquire().toCompletableFuture().join();
  }
}
