package io.leasehold.harness.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.leasehold.raft.NodeHealth;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of itself, and whether it serves.
 *
 * @param status its fields come first
 * @param healthy whether a majority answers it
 * @param state READY, DEGRADED with a warning, or NOT_SERVING with a reason
 * @param warning what is wrong with it, and with other members while it serves; left out while
 *     nothing is
 * @param reason why it does not serve; left out when it does
 */
public record NodeView(
    @JsonUnwrapped StatusView status,
    boolean healthy,
    String state,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String warning,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String reason) {

  /** A node that serves. */
  public static NodeView serving(StatusView status, HealthView health) {
    return new NodeView(status.withoutWarning(), true, health.state(), health.warning(), null);
  }

  /** A node that does not serve. */
  public static NodeView notServing(StatusView status, String reason) {
    return new NodeView(
        status.withoutWarning(),
        false,
        NodeHealth.State.NOT_SERVING.name(),
        status.warning(),
        reason);
  }
}
