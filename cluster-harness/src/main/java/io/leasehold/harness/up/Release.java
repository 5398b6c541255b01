package io.leasehold.harness.up;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.harness.up.ClusterView.Claim;
import io.leasehold.server.client.NodeClient;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The outcome of releasing one grant. A node's own release takes an owner, and no token. */
enum Release {
  RELEASED,

  /** The grant had ended before, so nothing was released. */
  ALREADY_ENDED,

  /** The store has the grant, but the node's process does not hold it. */
  LEFT_TO_EXPIRE;

  /** Releases a lease through its holder's node, if the lease still has the given token. */
  static CompletableFuture<Release> of(NodeClient node, Claim claim, long token) {
    return isHeld(node, claim, token)
        .thenCompose(held -> held ? release(node, claim, token) : completedFuture(ALREADY_ENDED));
  }

  /**
   * The store decides, because a node also responds "not released" when it frees a revoked lease.
   */
  private static CompletableFuture<Release> release(NodeClient node, Claim claim, long token) {
    return node.release(claim.name(), claim.owner())
        .thenCompose(
            answer -> answer.released() ? completedFuture(false) : isHeld(node, claim, token))
        .thenApply(held -> held ? LEFT_TO_EXPIRE : RELEASED);
  }

  private static CompletableFuture<Boolean> isHeld(NodeClient node, Claim claim, long token) {
    return node.find(claim.name()).thenApply(row -> Objects.equals(row.fencingToken(), token));
  }
}
