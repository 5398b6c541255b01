package io.leasehold.harness.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leasehold.raft.NodeHealth;
import org.jspecify.annotations.Nullable;

/**
 * How a node is: the answer with code 200 of one that serves, and with 503 of one that does not.
 *
 * @param error {@code unavailable}, as in any other refusal; left out while it serves
 * @param message why it does not serve; left out while it does
 * @param node the node
 * @param healthy whether it serves
 * @param state READY, DEGRADED with a warning, or NOT_SERVING with a message
 * @param needsRestart whether nothing but another start of its process helps
 * @param leader the member that leads; left out when unknown
 * @param warning what is wrong all the same, and what to do; left out while nothing is
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HealthView(
    @Nullable String error,
    @Nullable String message,
    String node,
    boolean healthy,
    String state,
    boolean needsRestart,
    @Nullable String leader,
    @Nullable String warning) {

  /** What a node says of itself. */
  public static HealthView of(NodeHealth health) {
    return new HealthView(
        health.serves() ? null : "unavailable",
        health.serves() ? null : health.reason(),
        health.status().node(),
        health.serves(),
        health.state().name(),
        health.needsRestart(),
        health.status().leader().orElse(null),
        health.state() == NodeHealth.State.DEGRADED ? health.reason() : null);
  }
}
