package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leasehold.raft.NodeHealth;
import org.jspecify.annotations.Nullable;

/**
 * The response to a health or liveness probe.
 *
 * @param error {@code unavailable} if the node is not serving; otherwise omitted
 * @param message why the node is not serving; otherwise omitted
 * @param healthy whether the node is serving
 * @param state READY, DEGRADED with a warning, or NOT_SERVING with a message
 * @param needsRestart whether only a process restart helps
 * @param leader omitted if unknown
 * @param warning the problems of a degraded node, with their remedies; otherwise omitted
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

  /** Converts the library's health. */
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
