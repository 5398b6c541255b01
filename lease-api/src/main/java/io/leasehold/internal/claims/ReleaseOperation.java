package io.leasehold.internal.claims;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Releases the current grant and any grant that acquires still in progress obtain. Shared by all
 * release calls until the next acquire. Also runs without a caller when a grant is no longer valid
 * locally but may still be in the store; the next acquire waits for that release. Guarded by the
 * client's lock.
 */
final class ReleaseOperation implements Operation {

  private final LeaseClient client;
  private final LeaseState state;
  private final String name;
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private int pendingReleases;
  private boolean begun;
  private @Nullable String fault;

  ReleaseOperation(LeaseClient client, LeaseState state, String name) {
    this.client = client;
    this.state = state;
    this.name = name;
  }

  void join(CompletableFuture<Void> released) {
    waiting.add(released);
  }

  /** Starts releasing a claim immediately. This operation waits for the result. */
  void giveBack(LeaseSettings settings, Claim claim) {
    pendingReleases++;
    BackgroundRelease.begin(
        client,
        settings,
        claim,
        itsFault -> {
          pendingReleases--;
          if (itsFault.isPresent()) {
            fault = itsFault.get();
          }
          endWhenDone();
        });
  }

  @Override
  public boolean isAwaited() {
    return !waiting.isEmpty();
  }

  @Override
  public void begin() {
    begun = true;
    endWhenDone();
  }

  @Override
  public void close() {
    // Release requests continue. The closing client decides how long to wait for them.
  }

  private void endWhenDone() {
    if (!begun || pendingReleases > 0) {
      return;
    }
    Optional<String> unknown = Optional.ofNullable(fault);
    for (CompletableFuture<Void> released : waiting) {
      client.later(() -> {
        if (unknown.isPresent()) {
          released.completeExceptionally(
              new LeaseIndeterminateException("lease " + name + ": " + unknown.get()));
        } else {
          released.complete(null);
        }
      });
    }
    state.ended(this);
  }
}
