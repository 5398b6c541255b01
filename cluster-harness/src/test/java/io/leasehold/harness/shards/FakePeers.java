package io.leasehold.harness.shards;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Peers whose responses the test controls. */
final class FakePeers implements Peers {

  /** The report of each node's region. Requests to a node without an entry fail. */
  private final Map<String, RegionReport> reports = new HashMap<>();

  private final List<Allocation> allocations = new ArrayList<>();
  private final List<CompletableFuture<Verdict>> verdicts = new ArrayList<>();

  void hasRegion(RegionId region, Allocation... allocations) {
    reports.put(region.node(), new RegionReport(Verdict.ACCEPTED, region, List.of(allocations)));
  }

  void setReport(String node, RegionReport report) {
    reports.put(node, report);
  }

  void stopResponding(String node) {
    reports.remove(node);
  }

  /** Returns all allocations sent so far. */
  List<Allocation> allocations() {
    return allocations;
  }

  /** Responds to the latest allocation. */
  void respond(Verdict verdict) {
    verdicts.get(verdicts.size() - 1).complete(verdict);
  }

  /** Fails the latest allocation with an unknown outcome. */
  void timeOut() {
    verdicts
        .get(verdicts.size() - 1)
        .completeExceptionally(new IllegalStateException("no response"));
  }

  @Override
  public CompletionStage<RegionReport> takeOver(String node, long token) {
    RegionReport report = reports.get(node);
    return report == null
        ? CompletableFuture.failedFuture(new IllegalStateException("no response"))
        : CompletableFuture.completedFuture(report);
  }

  @Override
  public CompletionStage<Verdict> allocate(Allocation allocation) {
    allocations.add(allocation);
    verdicts.add(new CompletableFuture<>());
    return verdicts.get(verdicts.size() - 1);
  }

  @Override
  public CompletionStage<Allocation> request(String node, String shard) {
    return CompletableFuture.failedFuture(new RequestRejectedException("unexpected request"));
  }
}
