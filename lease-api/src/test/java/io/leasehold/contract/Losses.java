package io.leasehold.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records a lease's losses, and the result of {@code checkAlive} at each. Thread-safe. */
public final class Losses {

  private final List<LeaseLost> seen = new CopyOnWriteArrayList<>();
  private final List<Boolean> aliveInside = new CopyOnWriteArrayList<>();
  private final Subscription subscription;

  private Losses(Lease lease) {
    this.subscription =
        lease.onLost(lost -> {
          aliveInside.add(lease.checkAlive());
          seen.add(lost);
        });
  }

  /** Starts recording the losses of a lease. */
  public static Losses of(Lease lease) {
    return new Losses(lease);
  }

  /** Returns the number of recorded losses. */
  public int count() {
    return seen.size();
  }

  /** Returns the recorded losses, in order. */
  public List<LeaseLost> seen() {
    return List.copyOf(seen);
  }

  /** Removes the loss handler. */
  public void unsubscribe() {
    subscription.close();
  }

  /** Asserts that exactly one loss was reported, with this token and one of these reasons. */
  public void assertOnce(Lease lease, long token, LeaseLost.Reason... reasons) {
    assertThat(seen).as("losses of %s", lease.settings().name()).hasSize(1);
    LeaseLost lost = seen.getFirst();
    assertThat(lost.lease()).isEqualTo(lease.settings().name());
    assertThat(lost.owner()).isEqualTo(lease.settings().owner());
    assertThat(lost.fencingToken()).isEqualTo(token);
    assertThat(lost.reason()).isIn((Object[]) reasons);
    assertThat(lost.message()).isNotBlank();
    assertThat(aliveInside).as("checkAlive inside the handler").containsExactly(false);
  }

  /** Asserts that no loss was reported. */
  public void assertNone() {
    assertThat(seen).as("losses").isEmpty();
  }
}
