package io.leasehold.raft.spring;

import io.leasehold.raft.NodeHealth;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Reports a node's health to the actuator of Spring Boot 4. */
final class LeaseholdHealthIndicator extends AbstractHealthIndicator {

  private final Supplier<CompletionStage<NodeHealth>> node;

  LeaseholdHealthIndicator(Supplier<CompletionStage<NodeHealth>> node) {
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
