package io.leasehold.harness.shards;

import java.util.concurrent.CompletionStage;

/**
 * Sends messages to any node, including the local one. Every stage completes or fails within a
 * bounded time. After a failure, the message may have been delivered or may still be. Thread-safe.
 */
interface Peers {

  /** Announces a coordinator's token to a node's region, which responds with its shards. */
  CompletionStage<RegionReport> takeOver(String node, long token);

  /** Sends an allocation to its region. */
  CompletionStage<Verdict> allocate(Allocation allocation);

  /** Requests a shard's allocation from the node that is assumed to be the coordinator. */
  CompletionStage<Allocation> request(String node, String shard);
}
