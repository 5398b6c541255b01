package io.leasehold.server.wire;

import static java.util.Objects.requireNonNull;

/**
 * The response to a snapshot request.
 *
 * @param index the last log entry in the node's newest snapshot
 */
public record SnapshotAnswer(String node, long index) {
  public SnapshotAnswer {
    requireNonNull(node, "node");
  }
}
