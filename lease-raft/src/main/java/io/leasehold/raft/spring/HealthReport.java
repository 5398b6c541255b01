package io.leasehold.raft.spring;

import io.leasehold.raft.NodeHealth;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node's health in the actuator's terms, independent of the Spring Boot version. */
record HealthReport(String status, Map<String, Object> details) {

  static final String CHECK_FAILED = "Leasehold health check failed";

  /** Longer than the check's own timeout; reached only if no callback thread is free. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Waits for a health check. A node that serves is up, even if it is degraded. */
  static HealthReport of(CompletionStage<NodeHealth> check)
      throws InterruptedException, ExecutionException, TimeoutException {
    NodeHealth health = check.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("node", health.status().node());
    details.put("role", health.status().role());
    health.status().leader().ifPresent(leader -> details.put("leader", leader));
    if (health.state() != NodeHealth.State.READY) {
      details.put(health.serves() ? "warning" : "reason", health.reason());
    }
    if (!health.serves()) {
      details.put("needsRestart", health.needsRestart());
    }
    return new HealthReport(health.serves() ? "UP" : "DOWN", details);
  }
}
