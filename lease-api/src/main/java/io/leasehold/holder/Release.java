package io.leasehold.holder;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Releases the current grant and any grant that earlier acquires obtain. Shared by all release calls until the next acquire. Also runs without a caller, to clean up an invalid claim before the next acquire. Guarded by the client's lock.
 */
final class Release implements Step {

  private final Node node;
  private final Hold hold;
  private final String name;
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private int givenBack;
  private boolean begun;
  private @Nullable String fault;

  Release(Node node, Hold hold, String name) {
    this.node = node;
    this.hold = hold;
    this.name = name;
  }

  void join(CompletableFuture<Void> released) {
    waiting.add(released);
  }

  /**
   * Starts releasing a claim immediately. This operation waits for the result.
   */
  void giveBack(LeaseSettings settings, Claim claim) {
    givenBack++;
    GiveBack.begin(
        node,
        settings,
        claim,
        itsFault -> {
          givenBack--;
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
    // The client awaits or abandons the background releases.
  }

  private void endWhenDone() {
    if (!begun || givenBack > 0) {
      return;
    }
    Optional<String> unknown = Optional.ofNullable(fault);
    for (CompletableFuture<Void> released : waiting) {
      node.later(
          () -> {
            if (unknown.isPresent()) {
              released.completeExceptionally(
                  new LeaseIndeterminateException("lease " + name + ": " + unknown.get()));
            } else {
              released.complete(null);
            }
          });
    }
    hold.ended(this);
  }
}
