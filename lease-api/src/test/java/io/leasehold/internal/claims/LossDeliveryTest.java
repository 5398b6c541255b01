package io.leasehold.internal.claims;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.Losses;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Losses reach their handlers although a thread, a timer task or a request cannot start. */
final class LossDeliveryTest {

  private static final Duration TTL = ofSeconds(10);
  private static final Duration VALIDITY = ofSeconds(8);
  private static final LeaseSettings PRINTER = LeaseSettings.of("printer", "a", TTL);

  private final VirtualTime time = new VirtualTime();
  private final ScriptedStore store = new ScriptedStore();
  private final StoreLeases leases =
      VirtualLeases.on(store, time, this::schedule, this::execute, () -> {});
  private final Lease lease = leases.lease(PRINTER);
  private final Losses losses = Losses.of(lease);
  private boolean noThreads;
  private int timerFailures;

  private void execute(Runnable callback) {
    if (noThreads) {
      throw new OutOfMemoryError("injected");
    }
    callback.run();
  }

  private Timer.Cancellable schedule(Duration delay, Runnable task) {
    if (timerFailures-- > 0) {
      throw new OutOfMemoryError("injected");
    }
    return time.schedule(
        delay,
        () -> {
          try {
            task.run();
          } catch (OutOfMemoryError _) {
            // A real timer logs it and continues.
          }
        });
  }

  private CompletionStage<Boolean> grant() {
    CompletionStage<Boolean> result = lease.acquire();
    store.acquires.getFirst().complete(OptionalLong.of(7));
    return result;
  }

  @Test
  void handlersRunOnceAThreadCanStart() {
    Losses others = Losses.of(lease);
    assertThat(grant()).isCompletedWithValue(true);
    noThreads = true;
    time.advance(TTL.multipliedBy(3));
    losses.assertNone();

    noThreads = false;
    time.advance(ofSeconds(1));

    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
    others.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void acquireCompletesOnceAThreadCanStart() {
    noThreads = true;
    CompletionStage<Boolean> result = grant();

    noThreads = false;
    time.advance(ofSeconds(1));

    assertThat(result).isCompletedWithValue(true);
  }

  @Test
  void deadlineSurvivesAFullHeapWhileARenewalIsSent() {
    assertThat(grant()).isCompletedWithValue(true);
    timerFailures = 1;

    time.advance(VALIDITY);

    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void deadlineSurvivesAFullHeapWhileARenewalIsAcknowledged() {
    assertThat(grant()).isCompletedWithValue(true);
    time.advance(PRINTER.renewalInterval());
    timerFailures = 1;
    store.renewals.getFirst().complete(Optional.empty());

    time.advance(VALIDITY);

    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void lossIsReportedEvenIfItsReleaseCannotStart() {
    assertThat(grant()).isCompletedWithValue(true);
    time.advance(PRINTER.renewalInterval());
    timerFailures = 1;

    store.renewals.getFirst().complete(Optional.of(LeaseLost.Reason.REVOKED));

    losses.assertOnce(lease, 7, LeaseLost.Reason.REVOKED);
  }

  @Test
  void closeThatAwaitsTheStoreReportsTheLossAtTheDeadline() {
    assertThat(grant()).isCompletedWithValue(true);
    lease.releaseOnClose();
    List<Integer> counts = new ArrayList<>();
    store.onRelease =
        () -> {
          time.advance(VALIDITY.minusNanos(1));
          counts.add(losses.count());
          time.advance(Duration.ofNanos(1));
          counts.add(losses.count());
        };

    leases.close();

    assertThat(counts).containsExactly(0, 1);
    losses.assertOnce(lease, 7, LeaseLost.Reason.CLOSED);
  }

  @Test
  void closeThatReleasesInTimeReportsNoLoss() {
    assertThat(grant()).isCompletedWithValue(true);
    lease.releaseOnClose();
    store.onRelease = () -> store.releases.getFirst().complete(null);

    leases.close();
    time.advance(TTL);

    losses.assertNone();
  }
}
