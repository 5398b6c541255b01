package io.leasehold.internal.claims;

import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A store whose responses are supplied by the test. Confined to the test's thread. */
final class ScriptedStore implements ClaimStore {

  final List<CompletableFuture<OptionalLong>> acquires = new ArrayList<>();
  final List<CompletableFuture<Optional<LeaseLost.Reason>>> renewals = new ArrayList<>();
  final List<CompletableFuture<Void>> releases = new ArrayList<>();
  Runnable onRelease = () -> {};

  @Override
  public Claim claim(LeaseSettings settings) {
    return new Claim() {
      @Override
      public CompletionStage<OptionalLong> ask() {
        return addPending(acquires);
      }

      @Override
      public CompletionStage<Optional<LeaseLost.Reason>> renew() {
        return addPending(renewals);
      }

      @Override
      public CompletionStage<Void> giveBack() {
        CompletionStage<Void> pending = addPending(releases);
        onRelease.run();
        return pending;
      }
    };
  }

  private static <R> CompletableFuture<R> addPending(List<CompletableFuture<R>> requests) {
    CompletableFuture<R> request = new CompletableFuture<>();
    requests.add(request);
    return request;
  }
}
