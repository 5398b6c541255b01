package io.leasehold.harness.shards;

import java.util.concurrent.CompletableFuture;

/**
 * A pending request for a shard's allocation.
 *
 * @param response completes with the allocation; fails with {@link RequestRejectedException}
 */
record ShardRequest(String shard, CompletableFuture<Allocation> response) {

  static ShardRequest of(String shard) {
    return new ShardRequest(shard, new CompletableFuture<>());
  }

  void grant(Allocation allocation) {
    response.complete(allocation);
  }

  void reject(String why) {
    response.completeExceptionally(new RequestRejectedException(why));
  }
}
