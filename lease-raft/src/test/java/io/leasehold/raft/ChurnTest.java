package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.ManualStore.Proposal;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeated acquires and releases leak no state in the client or in the store. */
final class ChurnTest {

  private static final int ROUNDS = 100_000;

  private final ClientFixture fixture = new ClientFixture();

  /** See cases.md, 67, 109: in another system, the map of waiters leaked. */
  @Test
  void acquiringAndReleasingManyNamesLeaksNoState() {
    LeaseSettings settings = ClientFixture.settings("a");
    for (int i = 0; i < ROUNDS; i++) {
      Lease lease = fixture.holder.lease(settings.withName("lease-" + i));
      CompletionStage<Boolean> acquired = lease.acquire();
      CompletionStage<Void> released = lease.release();
      if (i % 20 == 0) {
        assertThat(fixture.result(acquired)).isTrue();
        fixture.result(released);
      }
    }
    fixture.settle();

    assertNothingIsLeft();
  }

  /** cases.md, 67: rejected or timed-out acquires must not leak either. */
  @Test
  void rejectedAcquiresLeakNoState() {
    fixture.otherAcquires();
    for (int i = 0; i < 2_000; i++) {
      Lease lease = fixture.holder.lease(ClientFixture.settings("owner-" + i % 10));
      assertThat(fixture.result(lease.acquire())).isFalse();
    }
    fixture.otherReleases();

    assertThat(fixture.holder.grants()).isEmpty();
    assertThat(fixture.store.table().contents().claims()).isEmpty();
  }

  private void assertNothingIsLeft() {
    assertThat(fixture.holder.grants()).isEmpty();
    assertThat(fixture.holder.renewalIntervalNanos())
        .isEqualTo(ClientDriver.SESSION_TTL.dividedBy(3).toNanos());
    assertThat(fixture.store.table().state().leases()).isZero();
    assertThat(fixture.store.table().contents().claims()).isEmpty();
    assertThat(fixture.store.table().contents().news()).isEmpty();
    assertThat(fixture.holder.registrySizeAfterGc()).isLessThan(ROUNDS / 10);
  }

  /** cases.md, 38: no order of calls, responses and failures leaves an orphaned lease. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void randomCallsLeaveNoOrphanedLease(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Lease lease = fixture.lease("a");
    List<CompletionStage<Boolean>> calls = new ArrayList<>();
    fixture.store.holdProposals();
    for (int i = 0; i < 5_000; i++) {
      switch (random.nextInt(10)) {
        case 0 -> calls.add(lease.acquire());
        case 1 -> calls.add(lease.acquire(Duration.ofMillis(random.nextInt(2_000))));
        case 2 -> {
          var _ = lease.release();
        }
        case 3 -> {
          if (!calls.isEmpty()) {
            calls.get(random.nextInt(calls.size())).toCompletableFuture().cancel(false);
          }
        }
        case 4 -> contend(random);
        case 5, 6 -> fixture.advance(Duration.ofMillis(random.nextInt(300)));
        default -> processNextProposal(random);
      }
      fixture.store.expireDue();
      assertThat(!lease.checkAlive() || isHeldInStore(lease)).as("alive only while held").isTrue();
    }
    fixture.store.resumeProposals();
    CompletionStage<Void> released = lease.release();
    fixture.advance(ClientFixture.TTL.multipliedBy(3));
    fixture.store.expireDue();

    assertThat(fixture.isDone(released)).isTrue();
    assertThat(fixture.holderInStore()).isNotEqualTo(Optional.of("a"));
    calls.forEach(call -> assertThat(fixture.isDone(call)).isTrue());
    assertThat(fixture.holder.grants()).isEmpty();
  }

  /** cases.md, 59: a grant is kept if a caller received it, and released otherwise. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void leaseIsHeldExactlyWhenAnAcquireReturnedTrue(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Lease lease = fixture.lease("a");
    for (int round = 0; round < 500; round++) {
      List<CompletableFuture<Boolean>> calls = new ArrayList<>();
      fixture.store.holdProposals();
      for (int steps = random.nextInt(2, 12); steps > 0; steps--) {
        switch (random.nextInt(5)) {
          case 0, 1 -> calls.add(lease.acquire().toCompletableFuture());
          case 2 -> {
            if (!calls.isEmpty()) {
              calls.get(random.nextInt(calls.size())).cancel(false);
            }
          }
          case 3 ->
              fixture.advance(random.nextBoolean() ? ClientFixture.PAST_LINGER : Duration.ZERO);
          default -> {
            if (!fixture.store.arrived().isEmpty()) {
              fixture.store.next().applyAndRespond();
            }
          }
        }
      }
      fixture.store.resumeProposals();
      fixture.advance(Duration.ofMillis(10)); // outlasts the batch linger

      assertThat(calls).allMatch(CompletableFuture::isDone);
      boolean returnedTrue = calls.stream().anyMatch(call -> !call.isCancelled() && call.join());
      assertThat(lease.checkAlive()).as("round %d", round).isEqualTo(returnedTrue);
      assertThat(isHeldInStore(lease)).as("round %d", round).isEqualTo(returnedTrue);
      fixture.result(lease.release());
    }
    assertThat(fixture.losses).isEmpty();
  }

  private boolean isHeldInStore(Lease lease) {
    return fixture
        .store
        .table()
        .lease(ClientFixture.PRINTER)
        .filter(held -> held.token() == lease.fencingToken().orElse(0))
        .isPresent();
  }

  private void contend(SplittableRandom random) {
    if (fixture.holderInStore().filter("other"::equals).isPresent()) {
      fixture.otherReleases();
    } else if (random.nextBoolean()) {
      fixture.otherAcquires(random.nextBoolean());
    } else if (fixture.holderInStore().isPresent()) {
      fixture.otherRevokes();
    }
  }

  private void processNextProposal(SplittableRandom random) {
    if (fixture.store.arrived().isEmpty()) {
      return;
    }
    Proposal proposal = fixture.store.next();
    switch (random.nextInt(6)) {
      case 0 -> proposal.reject();
      case 1 -> proposal.fail();
      case 2 -> {
        proposal.apply();
        proposal.fail();
      }
      case 3 -> proposal.apply();
      default -> proposal.applyAndRespond();
    }
  }

  /** cases.md, 40: a renewal names no lease, so it cannot revive one. */
  @Test
  void renewalBatchContainsNoCommands() {
    fixture.held();
    fixture.store.holdProposals();
    fixture.advance(ClientFixture.INTERVAL);

    List<Command> commands = fixture.store.next().commands();

    assertThat(commands).isEmpty();
  }
}
