package com.example.shop;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.Singleton;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.support.CronExpression;

/**
 * Runs the bridge of docs/integrations.md, Switching safely, and shows its limits. The locks are
 * ShedLock's own proxies. Time is virtual, so the test calls the old version as its scheduler
 * would.
 */
final class ShedLockBridgeIT {

  private final VirtualTime time = new VirtualTime();
  private final LockProvider table = new LockTable();
  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  @AutoClose private final AnnotationConfigApplicationContext old = instance(DailyReport.class);
  @AutoClose private final AnnotationConfigApplicationContext next = instance(BridgedReport.class);
  private final DailyReport scheduled = old.getBean(DailyReport.class);
  private final BridgedReport bridged = next.getBean(BridgedReport.class);

  @EnableSchedulerLock(defaultLockAtMostFor = "10m")
  static class Locking {}

  /** {@link DailyReport} without {@code @Scheduled}. */
  public static class BridgedReport {
    private int sent;
    private boolean failsOnce;

    @SchedulerLock(name = "daily-report", lockAtLeastFor = "5m")
    public void send() {
      if (failsOnce) {
        failsOnce = false;
        throw new IllegalStateException("planned");
      }
      sent++;
    }

    public void failOnce() {
      failsOnce = true;
    }

    public int sent() {
      return sent;
    }
  }

  /** One row of ShedLock's table. */
  private final class LockTable implements LockProvider {
    private long lockedUntil;

    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
      long now = time.nanos();
      if (now < lockedUntil) {
        return Optional.empty();
      }
      lockedUntil = now + job.getLockAtMostFor().toNanos();
      return Optional.of(() -> lockedUntil = now + job.getLockAtLeastFor().toNanos());
    }
  }

  private AnnotationConfigApplicationContext instance(Class<?> report) {
    var context = new AnnotationConfigApplicationContext();
    context.registerBean(LockProvider.class, () -> table);
    context.register(Locking.class, report);
    context.refresh();
    return context;
  }

  private Singleton.Builder hourly() {
    var settings = LeaseSettings.of("report", "n1", Duration.ofSeconds(10));
    return Singleton.builder(cluster.node("n1"), settings)
        .calendar(ZoneOffset.UTC, CronExpression.parse("0 0 * * * *")::next);
  }

  /** The task is asynchronous only so that it runs on the test's thread. */
  private Singleton start(Singleton.Builder builder) {
    Singleton job =
        builder.startAsync(context -> {
          bridged.send();
          return CompletableFuture.completedStage(true);
        });
    time.runDue();
    return job;
  }

  @Test
  void eachTickRunsOnceWhicheverVersionIsFirst() {
    scheduled.send();
    Singleton job = start(hourly().maxLateness(ofMinutes(2)));
    assertSent(1, 0);
    assertThat(job.statistics().lastSuccess()).as("although the lock was taken").isPresent();

    time.advance(ofHours(1));
    scheduled.send();
    assertSent(1, 1);

    old.close();
    time.advance(ofHours(1));
    assertSent(1, 2);
  }

  @Test
  void tickThatStartsAfterLockAtLeastForIsRepeated() {
    runBothAtSecondTickWithTheBeanLate(hourly());

    assertSent(1, 2);
  }

  @Test
  void maxLatenessBelowLockAtLeastForPreventsThatRepeat() {
    runBothAtSecondTickWithTheBeanLate(hourly().maxLateness(ofMinutes(2)));

    assertSent(1, 1);
  }

  @Test
  void lockOfAFailedAttemptTurnsItsRetryIntoAnEmptySuccess() {
    bridged.failOnce();
    Singleton job = start(hourly().atLeastOnce());
    time.advance(ofMinutes(30));

    assertThat(job.statistics().taskStarts()).isEqualTo(2);
    assertThat(job.statistics().failing()).isFalse();
    assertSent(0, 0);
  }

  private void runBothAtSecondTickWithTheBeanLate(Singleton.Builder builder) {
    Singleton job = start(builder);
    var stopped = job.stop();
    time.advance(ofHours(1));
    assertThat(stopped).isCompleted();
    scheduled.send();
    time.advance(ofMinutes(6));
    job.start();
    time.advance(ofMinutes(1));
  }

  private void assertSent(int byOldVersion, int byBean) {
    assertThat(scheduled.sent()).as("runs of the old version").isEqualTo(byOldVersion);
    assertThat(bridged.sent()).as("runs of the bean").isEqualTo(byBean);
  }
}
