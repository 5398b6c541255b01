package io.leasehold.raft.spring;

import java.util.concurrent.Callable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Reports a node's or client's health to the actuator of Spring Boot 4. */
final class LeaseholdHealthIndicator extends AbstractHealthIndicator {

  private final Callable<HealthReport> check;

  LeaseholdHealthIndicator(Callable<HealthReport> check) {
    super(HealthReport.CHECK_FAILED);
    this.check = check;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) throws Exception {
    HealthReport report = check.call();
    health.status(report.status()).withDetails(report.details());
  }
}
