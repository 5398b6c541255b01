package io.leasehold.harness.check.history;

import static java.util.Objects.requireNonNull;

/**
 * Identifies a {@code Lease} object: one holder's view of one lease.
 *
 * @param node the holder's node
 * @param run the node's start count, from 1; each start has a new session
 * @param owner the owner's name
 * @param lease the lease's name
 */
public record Handle(String node, int run, String owner, String lease) {

  public Handle {
    requireNonNull(node, "node");
    requireNonNull(owner, "owner");
    requireNonNull(lease, "lease");
  }

  @Override
  public String toString() {
    return node + "#" + run + "/" + owner;
  }
}
