package io.leasehold.raft.spring;

import io.leasehold.raft.NodeHealth;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Reports a node's health to the actuator of Spring Boot 3. */
final class Boot3HealthIndicator extends AbstractHealthIndicator {

  private final Supplier<CompletionStage<NodeHealth>> node;

  Boot3HealthIndicator(Supplier<CompletionStage<NodeHealth>> node) {
    super(HealthReport.CHECK_FAILED);
    this.node = node;
  }

  @Override
  protected void doHealthCheck(Health.Builder health)
      throws InterruptedException, ExecutionException, TimeoutException {
    HealthReport report = HealthReport.of(node.get());
    health.status(report.status()).withDetails(report.details());
  }
}
