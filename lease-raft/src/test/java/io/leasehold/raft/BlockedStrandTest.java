package io.leasehold.raft;

import static io.leasehold.LeaseLost.Reason.CLOSED;
import static io.leasehold.LeaseLost.Reason.REVOKED;
import static io.leasehold.LeaseLost.Reason.UNREACHABLE;
import static io.leasehold.testing.Waits.awaitFailure;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.lease.ExternalHolder;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.Backstop;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Losses while the strand is blocked, which a strand task simulates by advancing the time. */
final class BlockedStrandTest {

  private static final Duration TTL = ofSeconds(10);
  private static final Duration LONG = ofSeconds(25);

  private final VirtualTime time = new VirtualTime();
  private final ManualStore store = new ManualStore(time);
  private final List<String> losses = new ArrayList<>();
  private final List<LeaseLost.Reason> counted = new ArrayList<>();
  private final List<Throwable> errors = new ArrayList<>();
  private Executor application = Runnable::run;
  private Runnable inMeter = () -> {};
  private Duration pauseAfterNextAlarm = Duration.ZERO;
  private boolean timerBlocked;
  private int backstopTasks;
  private final ClientRuntime runtime =
      new ClientRuntime(
          time,
          this::schedule,
          new ClientRuntime.Pools(
              Runnable::run,
              call -> application.execute(call),
              Runnable::run,
              new Backstop(this::scheduleForBackstop, this::runForBackstop)),
          Runnable::run,
          errors::add);
  private final ClientDriver client =
      new ClientDriver(
          new LocalTransport(store, runtime, ClientDriver.REQUEST_TIMEOUT),
          runtime,
          () -> new SessionId(0, 1),
          ClientDriver.Options.DEFAULT,
          new ClientMetrics() {
            @Override
            public void lost(String lease, LeaseLost.Reason reason) {
              counted.add(reason);
              inMeter.run();
            }
          });

  @AfterEach
  void noStrandTaskFailed() {
    assertThat(errors).isEmpty();
  }

  @Test
  void eachLeaseIsReportedOnceWithinAQuarterOfItsMargin() {
    hold("long", ofSeconds(20));
    hold("usual", TTL);
    hold("short", ofMillis(500));

    blockFor(LONG);
    time.advance(LONG);

    assertThat(losses)
        .containsExactly(
            "short UNREACHABLE 425", "usual UNREACHABLE 8100", "long UNREACHABLE 16100");
    assertThat(counted).containsOnly(UNREACHABLE).hasSize(3);
    assertThat(store.table().leases()).isEmpty();
    assertThat(backstopTasks).as("one scan and one relay per deadline").isEqualTo(6);
  }

  @Test
  void runningStrandReportsItsLossesItself() {
    hold("a", TTL);
    time.advance(LONG);
    store.holdProposals();

    time.advance(LONG);

    assertThat(losses).hasSize(1);
    assertThat(backstopTasks).isZero();
  }

  @Test
  void lateCheckOfARenewedLeaseIsNoLoss() {
    Lease lease = hold("a", TTL);
    time.advance(ofSeconds(7));

    blockFor(ofSeconds(5));
    time.advance(LONG);

    assertThat(losses).isEmpty();
    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void onlyAReleaseBeforeTheDeadlinePreventsTheLoss() {
    Lease early = hold("early", TTL);
    Lease late = hold("late", TTL);
    time.schedule(ofMillis(7_999), () -> early.release());
    time.schedule(ofSeconds(8), () -> late.release());

    blockFor(LONG);

    assertThat(losses).containsExactly("late UNREACHABLE 8100");
  }

  @Test
  void grantThatIsQueuedAheadOfAReleaseIsAliveOnlyWhileTheStoreHasIt() {
    Lease lease = client.lease(LeaseSettings.of("a", "me", TTL));
    List<String> seen = new ArrayList<>();
    Runnable look = () -> seen.add(lease.checkAlive() + " " + store.table().leases().size());
    store.holdProposals();
    lease.acquire().thenRun(look);

    runtime.run(() -> {
      store.resumeProposals();
      lease.release().thenRun(look);
      seen.add("returned");
    });
    time.advance(ofSeconds(1));

    assertThat(seen).containsExactly("returned", "true 1", "false 0");
  }

  @Test
  void handlerMayAcquireAgainBeforeTheStrandContinues() {
    Lease lease = hold("a", TTL);
    long token = lease.fencingToken().orElseThrow();
    lease.onLost(_ -> lease.acquire());

    blockFor(ofSeconds(9));
    time.advance(LONG);

    assertThat(losses).containsExactly("a UNREACHABLE 8100");
    assertThat(lease.fencingToken().orElseThrow()).isGreaterThan(token);
  }

  @Test
  void leaseAcquiredWhileTheTimerIsBlockedIsReported() {
    hold("first", TTL);
    timerBlocked = true;
    time.advance(TTL);

    hold("second", TTL);
    time.advance(TTL);

    assertThat(losses).containsExactly("first UNREACHABLE 8100", "second UNREACHABLE 18100");
  }

  @Test
  void logAndMeterHaveTheReasonThatTheHandlerReceived() {
    hold("agreed", TTL);
    time.schedule(ofSeconds(1), () -> revoke("agreed"));

    try (RecordedLog log = RecordedLog.of("io.leasehold.raft.Claimant")) {
      blockFor(TTL);

      assertThat(log.warningsWith("'agreed'")).singleElement().asString().contains("UNREACHABLE");
    }
    assertThat(losses).containsExactly("agreed UNREACHABLE 8100");
    assertThat(counted).containsExactly(UNREACHABLE);
  }

  @Test
  void lossWhoseMeterBlocksIsReportedAtTheDeadline() {
    hold("a", TTL);
    inMeter = () -> time.advance(LONG);

    revoke("a");

    assertThat(losses).containsExactly("a REVOKED 8100");
    assertThat(counted).containsExactly(REVOKED);
  }

  @Test
  void meterThatThrowsDoesNotSilenceAnyLoss() {
    hold("a", TTL);
    hold("b", TTL);
    store.holdProposals();
    inMeter =
        () -> {
          throw new IllegalStateException("injected");
        };

    time.advance(TTL);

    assertThat(losses).containsExactly("a UNREACHABLE 8000", "b UNREACHABLE 8100");
  }

  @Test
  void deliveryThatRunsOutOfMemoryIsCompletedWithoutRepeatingAHandler() {
    hold("a", TTL).onLost(_ -> losses.add("second handler"));
    store.holdProposals();
    application =
        call -> {
          application = Runnable::run;
          call.run();
          throw new OutOfMemoryError("injected");
        };

    time.advance(TTL);

    assertThat(losses).containsExactly("a UNREACHABLE 8000", "second handler");
    assertThat(errors.removeFirst()).hasMessage("injected");
  }

  @Test
  void blockedExecutorGetsHalfOfAShortMargin() {
    hold("a", ofMillis(500));
    store.holdProposals();
    List<Runnable> backlog = new ArrayList<>();
    application = backlog::add;

    time.advance(TTL);
    backlog.removeFirst().run();

    assertThat(losses).containsExactly("a UNREACHABLE 450");
  }

  @Test
  void lostGrantOfAnExternalHolderIsKeptWhenItsHandlerRuns() {
    Lease lease = hold("a", TTL);
    ExternalHolder.protect(lease, false);
    lease.onLost(_ -> losses.add("kept " + ExternalHolder.awaitsRelease(lease)));

    blockFor(ofSeconds(9));

    assertThat(losses).containsExactly("a UNREACHABLE 8100", "kept true");
    assertThat(store.table().lease("a")).isPresent();
  }

  @Test
  void closeReportsTheHoldsOfABlockedStrandAndLeavesThemToExpire() {
    hold("a", TTL);

    runtime.run(() -> {
      var _ = client.close(false);
      client.node().loseRemaining();
      time.advance(ofSeconds(1));
    });

    assertThat(losses).containsExactly("a CLOSED 0");
    assertThat(counted).containsExactly(CLOSED);
    assertThat(store.table().lease("a")).isPresent();
  }

  @Test
  void strandThatBlocksDuringTheCloseDoesNotSilenceTheLoss() {
    hold("a", TTL).releaseOnClose();
    store.holdProposals();
    var _ = client.close();

    blockFor(LONG);

    assertThat(losses).containsExactly("a CLOSED 8100");
  }

  @Test
  void unconfirmedCloseReportsAHoldAtItsDeadline() {
    hold("a", ofSeconds(1)).releaseOnClose();
    store.holdProposals();

    var _ = client.close();
    time.advance(TTL);

    assertThat(losses).containsExactly("a CLOSED 850");
    assertThat(counted).containsExactly(CLOSED);
  }

  @Test
  void alarmThatFiresWhileItIsSetDoesNotCancelALaterOne() {
    hold("long", TTL);
    timerBlocked = true;
    pauseAfterNextAlarm = ofSeconds(1);

    hold("short", ofMillis(500));
    time.advance(TTL);

    // The strand has sent one renewal, immediately after its pause.
    assertThat(losses).containsExactly("short UNREACHABLE 425", "long UNREACHABLE 9100");
  }

  @Test
  void suspendEndsTheHoldsOfABlockedStrand() {
    hold("a", TTL);
    time.schedule(ofSeconds(1), () -> client.node().suspended("suspended"));

    blockFor(ofSeconds(2));

    assertThat(losses).containsExactly("a UNREACHABLE 1100");
    assertThat(store.table().leases()).isEmpty();
  }

  @Test
  void grantInFlightDuringASuspendIsNotHeldWhileTheTimerIsBlocked() {
    store.holdProposals();
    CompletionStage<Boolean> acquired = client.lease(LeaseSettings.of("a", "me", TTL)).acquire();
    timerBlocked = true;

    client.node().suspended("suspended");
    store.resumeProposals();

    assertThat(acquired).isCompletedExceptionally();
    assertThat(store.table().leases()).isEmpty();
  }

  @Test
  void grantThatArrivesAfterTheCloseHasReturnedIsNotHeld() {
    store.holdProposals();
    CompletionStage<Boolean> acquired = client.lease(LeaseSettings.of("a", "me", TTL)).acquire();

    runtime.run(() -> {
      store.resumeProposals();
      var _ = client.close();
      client.node().loseRemaining();
    });

    assertThat(acquired).isCompletedExceptionally();
  }

  @Test
  void healthCheckNamesABlockedTimerButNotAMissingQuorum() {
    CompletionStage<?> noQuorum = StallCheck.around(runtime, CompletableFuture::new);
    time.advance(QuorumProbe.LIMIT);
    assertThat(noQuorum).isNotDone();

    timerBlocked = true;
    CompletionStage<?> blocked =
        StallCheck.around(runtime, () -> CompletableFuture.completedFuture(true));
    time.advance(QuorumProbe.LIMIT);

    assertThat(awaitFailure(blocked, Duration.ZERO)).hasMessageContaining("is blocked");
    assertThat(noQuorum).isCompletedExceptionally();
  }

  /** Records each loss with its time in milliseconds. */
  private Lease hold(String name, Duration ttl) {
    Lease lease = client.lease(LeaseSettings.of(name, "me", ttl));
    lease.onLost(lost ->
        losses.add(
            lease.checkAlive()
                ? "still alive"
                : name + " " + lost.reason() + " " + time.nanos() / 1_000_000));
    assertThat(lease.acquire()).isCompletedWithValue(true);
    return lease;
  }

  private void revoke(String name) {
    long token = store.table().lease(name).orElseThrow().token();
    store.new OtherNode("n2", 2).does(new Command.Revoke(name, token, "test", false));
  }

  private void blockFor(Duration duration) {
    runtime.run(() -> time.advance(duration));
  }

  private Timer.Cancellable schedule(Duration delay, Runnable task) {
    return time.schedule(
        delay,
        () -> {
          if (!timerBlocked) {
            task.run();
          }
        });
  }

  private Timer.Cancellable scheduleForBackstop(Duration delay, Runnable task) {
    Timer.Cancellable scheduled = time.schedule(delay, task);
    Duration pause = pauseAfterNextAlarm;
    if (!pause.isZero()) {
      pauseAfterNextAlarm = Duration.ZERO;
      time.advance(pause);
    }
    return scheduled;
  }

  private void runForBackstop(Runnable task) {
    backstopTasks++;
    task.run();
  }
}
