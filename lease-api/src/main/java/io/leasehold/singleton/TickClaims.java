package io.leasehold.singleton;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.time.Ticks;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;

/** The timed leases with which an owner claims a job's ticks. */
record TickClaims(LeaseProvider provider, String job, String owner) {

  /** Well above the 103 claims of a job with the shortest period. */
  private static final int LISTED_MAX = 1_000;

  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,12}");

  /** Lists the job's live claims; none if the provider cannot or may not list leases. */
  CompletableFuture<List<LeaseStatus>> live() {
    try {
      return provider
          .inspector()
          .listPrefix(Ticks.claimPrefix(job), "", LISTED_MAX)
          .toCompletableFuture()
          .exceptionally(TickClaims::noneIfDenied);
    } catch (UnsupportedOperationException noInspector) {
      return CompletableFuture.completedFuture(List.of());
    }
  }

  private static List<LeaseStatus> noneIfDenied(Throwable failure) {
    if (Futures.unwrap(failure) instanceof LeaseDeniedException) {
      return List.of();
    }
    throw new CompletionException(failure);
  }

  /**
   * Returns the number of a {@linkplain #live listed} lease; empty unless it is this job's claim.
   */
  OptionalLong numberOf(LeaseStatus lease) {
    String prefix = Ticks.claimPrefix(job);
    String suffix = lease.name().startsWith(prefix) ? lease.name().substring(prefix.length()) : "";
    return Ticks.isClaim(lease.name(), lease.owner()) && NUMBER.matcher(suffix).matches()
        ? OptionalLong.of(Long.parseLong(suffix))
        : OptionalLong.empty();
  }

  /** Reads a claim of any node. Never throws. */
  CompletableFuture<Optional<LeaseStatus>> find(String name) {
    return CompletableFuture.completedFuture(name).thenCompose(it -> provider.inspector().find(it));
  }

  /** Rejects a provider with which {@link #find} cannot work. No request is sent. */
  void requireInspector() {
    try {
      var _ = provider.inspector();
    } catch (UnsupportedOperationException noInspector) {
      throw new IllegalArgumentException(
          "atLeastOnce needs an inspector, which %s lacks; forward inspector in a decorator"
              .formatted(provider.getClass().getName()),
          noInspector);
    }
  }

  /** Returns a handle for a claim. No request is sent. */
  TimedLease named(String name) {
    return provider
        .timedLease(name, Ticks.claimOwner(owner))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "A periodic singleton needs timed leases, which %s lacks; use the Raft or in-memory provider, and forward timedLease in a decorator"
                    .formatted(provider.getClass().getName())));
  }
}
