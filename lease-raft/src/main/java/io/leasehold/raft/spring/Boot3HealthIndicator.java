package io.leasehold.raft.spring;

import java.util.concurrent.Callable;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Reports a node's or client's health to the actuator of Spring Boot 3. */
final class Boot3HealthIndicator extends AbstractHealthIndicator {

  private final Callable<HealthReport> check;

  Boot3HealthIndicator(Callable<HealthReport> check) {
    super(HealthReport.CHECK_FAILED);
    this.check = check;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) throws Exception {
    HealthReport report = check.call();
    health.status(report.status()).withDetails(report.details());
  }
}
