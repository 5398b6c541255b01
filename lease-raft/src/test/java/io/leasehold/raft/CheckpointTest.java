package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PAST_LINGER;
import static io.leasehold.raft.ClientFixture.PRINTER;
import static io.leasehold.raft.internal.lease.ClientDriver.REQUEST_TIMEOUT;
import static io.leasehold.testing.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Checkpoint;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseNotHeldException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.UpgradePendingException;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.singleton.Jobs;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.protocol.codec.BatchCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client's reads and changes of checkpoints, on virtual time. */
final class CheckpointTest {

  private final ClientFixture f = new ClientFixture();
  private final Lease lease = f.held();
  private final long token = lease.fencingToken().orElseThrow();
  private final Checkpoint checkpoint = lease.checkpoint(token);
  private final LeaseInspector inspector = f.holder.inspector();

  private Optional<String> stored() {
    return f.store.table().findCheckpoint(PRINTER).checkpoints().stream()
        .map(SavedCheckpoint::text)
        .findFirst();
  }

  private Command save(String text) {
    return new Command.SaveCheckpoint(PRINTER, token, text, false);
  }

  private List<Command> sent() {
    return f.store.seen().stream().flatMap(each -> each.commands().stream()).toList();
  }

  @Test
  void aCheckpointOutlivesItsGrantUntilItIsDeleted() {
    assertThat(f.result(checkpoint.readAsync())).isEmpty();
    f.result(checkpoint.saveAsync("7"));
    f.result(lease.release());

    SavedCheckpoint saved = new SavedCheckpoint(PRINTER, "7", token, false);
    assertThat(f.result(inspector.findCheckpoint(PRINTER))).contains(saved);
    assertThat(f.result(inspector.listCheckpoints("p", "", 9))).containsExactly(saved);
    assertThat(f.result(inspector.listCheckpoints("q", "", 9))).isEmpty();
    Checkpoint next = lease.checkpoint(f.held().fencingToken().orElseThrow());
    assertThat(f.result(next.readAsync())).contains(saved);

    f.result(next.deleteAsync());
    assertThat(stored()).isEmpty();
  }

  @Test
  void theFirstSavePrecedesAReleaseAndAReadThatDoNotWaitForIt() {
    f.store.holdProposals();
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    CompletionStage<Optional<SavedCheckpoint>> read = checkpoint.readAsync();
    CompletionStage<Void> released = lease.release();
    f.store.resumeProposals();

    f.result(saved);
    f.result(released);
    assertThat(f.result(read)).map(SavedCheckpoint::text).contains("1");
    assertThat(f.holderInStore()).isEmpty();
  }

  @Test
  void theFirstSavePrecedesAnAcquireThatDoesNotWaitForIt() {
    f.store.holdProposals();
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    CompletionStage<Void> released = lease.release();
    CompletionStage<Boolean> acquired = lease.acquire();
    f.store.resumeProposals();
    f.advance(PAST_LINGER);

    f.result(saved);
    f.result(released);
    assertThat(f.result(acquired)).isTrue();
    assertThat(lease.fencingToken().orElseThrow()).isGreaterThan(token);
    assertThat(stored()).contains("1");
  }

  @Test
  void theFirstDeletionOfAFreeLeasesCheckpointPrecedesAnAcquire() {
    f.result(checkpoint.saveAsync("1"));
    endSession();
    f.store.holdProposals();
    CompletionStage<Boolean> deleted = inspector.deleteCheckpoint(PRINTER, "start over");
    CompletionStage<Boolean> acquired = lease.acquire();
    f.store.resumeProposals();
    f.advance(PAST_LINGER);

    assertThat(f.result(deleted)).isTrue();
    assertThat(f.result(acquired)).isTrue();
    assertThat(stored()).isEmpty();
  }

  @Test
  void theFirstSavePrecedesARevocationThatDoesNotWaitForIt() {
    f.store.holdProposals();
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    CompletionStage<Boolean> revoked = inspector.revokeUnsafely(PRINTER, token, "why");
    f.store.resumeProposals();
    f.advance(PAST_LINGER);

    f.result(saved);
    assertThat(f.result(revoked)).isTrue();
    assertThat(stored()).contains("1");
  }

  @Test
  void aClosedGateGivesAJobsOperatorTheRemedy() {
    f.store.setGateOpen(false);
    Jobs jobs =
        Jobs.of(
            proxy(
                LeaseProvider.class,
                (_, _, values) ->
                    values == null ? inspector : f.holder.lease((LeaseSettings) values[0])));

    assertThat(List.of(jobs.list(""), jobs.run("a"), jobs.skip("b"), jobs.remove("c")))
        .allSatisfy(call ->
            assertThat(f.failure(call))
                .isInstanceOf(UpgradePendingException.class)
                .hasMessageContaining("upgrade and start all members"));
  }

  @Test
  void aClosedGateFailsEveryCallAndNoChangeIsSent() {
    f.store.setGateOpen(false);

    assertThat(
            List.of(
                checkpoint.saveAsync("1"),
                checkpoint.deleteAsync(),
                checkpoint.readAsync(),
                inspector.listCheckpoints("", "", 1),
                inspector.deleteCheckpoint("free", "why")))
        .allSatisfy(call ->
            assertThat(f.failure(call))
                .isInstanceOf(UpgradePendingException.class)
                .hasMessageContaining("upgrade and start all members"));
    assertThat(sent()).noneMatch(each -> each.toString().contains("Checkpoint"));

    f.store.setGateOpen(true);
    f.result(checkpoint.saveAsync("2"));
    assertThat(stored()).contains("2");
  }

  @Test
  void callsThatWaitBehindASaveAreSentOnceTheGateIsFoundClosed() {
    f.store.setGateOpen(false);
    f.store.holdProposals();
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    CompletionStage<Void> released = lease.release();
    CompletionStage<Boolean> acquired = lease.acquire();
    f.store.resumeProposals();
    f.advance(PAST_LINGER);

    assertThat(f.failure(saved)).isInstanceOf(UpgradePendingException.class);
    f.result(released);
    assertThat(f.result(acquired)).isTrue();
  }

  @Test
  void callersWhoseReadsSharedABatchShareTheNextOne() {
    f.store.holdProposals();
    var _ = checkpoint.readAsync();
    var _ = checkpoint.readAsync();
    var _ = inspector.find(PRINTER);
    f.store.next().applyAndRespond();
    f.store.next().applyAndRespond();

    var _ = checkpoint.readAsync();
    assertThat(f.store.arrived()).isEmpty();
    var _ = inspector.find(PRINTER);
    assertThat(f.store.next().commands()).hasSize(2);
  }

  @Test
  void afterAReadSavesNeedNoOtherCommandAndShareABatchInOrder() {
    f.result(checkpoint.readAsync());
    f.store.holdProposals();
    List<CompletionStage<Void>> saves =
        Stream.of("1", "2", "3").map(checkpoint::saveAsync).toList();

    assertThat(f.store.arrived().getFirst().commands()).containsExactly(save("1"));
    f.store.next().applyAndRespond();
    assertThat(f.store.arrived().getFirst().commands()).containsExactly(save("2"), save("3"));
    f.store.resumeProposals();
    saves.forEach(f::result);
    assertThat(stored()).contains("3");
  }

  @Test
  void callersThatCompleteTogetherShareTheNextBatch() {
    f.result(checkpoint.readAsync());
    f.store.holdProposals();
    Stream.of("1", "2", "3").forEach(checkpoint::saveAsync);
    f.store.next().applyAndRespond();
    f.store.next().applyAndRespond();

    Stream.of("4", "5").forEach(checkpoint::saveAsync);

    assertThat(f.store.next().commands()).containsExactly(save("4"), save("5"));
  }

  @Test
  void theGateIsReadAgainInANewSession() {
    f.result(checkpoint.saveAsync("1"));
    f.store.setGateOpen(false);
    endSession();
    Checkpoint next = lease.checkpoint(f.held().fencingToken().orElseThrow());

    assertThat(f.failure(next.saveAsync("2"))).isInstanceOf(UpgradePendingException.class);
    assertThat(sent()).filteredOn(Command.SaveCheckpoint.class::isInstance).hasSize(1);
  }

  private void endSession() {
    f.store.apply(Batch.of(f.session(), 1_000, List.of(new Command.CloseSession())));
    f.settle();
  }

  @ParameterizedTest
  @ValueSource(strings = {"release", "deadline", "close", "next grant"})
  void aChangeAfterTheGrantsEndIsNotSent(String end) {
    f.result(checkpoint.readAsync());
    switch (end) {
      case "release" -> f.result(lease.release());
      case "deadline" -> f.pauseProcess(ClientFixture.VALIDITY);
      case "close" -> f.result(f.holder.close());
      default -> f.result(lease.release().thenCompose(_ -> lease.acquire()));
    }

    assertThat(f.failure(checkpoint.saveAsync("1")))
        .isInstanceOf(LeaseNotHeldException.class)
        .hasMessageContainingAll(PRINTER, "token " + token);
    assertThat(f.failure(checkpoint.deleteAsync())).isInstanceOf(LeaseNotHeldException.class);
    assertThat(sent()).noneMatch(each -> each.toString().contains("Checkpoint"));
  }

  @Test
  void theStoreRejectsAHolderThatHasNotHeardOfItsLoss() {
    f.result(checkpoint.saveAsync("1"));
    f.store.holdEvents();
    f.otherDoes(new Command.Revoke(PRINTER, token, "why", true));
    assertThat(lease.checkAlive()).isTrue();

    assertThat(f.failure(checkpoint.saveAsync("2"))).isInstanceOf(LeaseNotHeldException.class);
    assertThat(stored()).contains("1");
  }

  @Test
  void invalidArgumentsAreRejectedImmediately() {
    assertThat(
            List.<ThrowingCallable>of(
                () -> checkpoint.saveAsync("é".repeat(513)),
                () -> checkpoint.saveAsync("\ud800"),
                () -> inspector.findCheckpoint(""),
                () -> inspector.listCheckpoints("", "", 1_001),
                () -> inspector.deleteCheckpoint(PRINTER, "two\nlines")))
        .allSatisfy(
            call -> assertThatThrownBy(call).isInstanceOf(InvalidLeaseArgumentException.class));
  }

  @Test
  void theSessionsEndLeavesOnlyTheSentSaveUnknown() {
    f.result(checkpoint.readAsync());
    f.store.holdProposals();
    CompletionStage<Void> inFlight = checkpoint.saveAsync("1");
    CompletionStage<Void> queued = checkpoint.saveAsync("2");
    f.store.next().apply();

    endSession();

    assertThat(f.failure(inFlight)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(f.failure(queued)).isInstanceOf(LeaseNotHeldException.class);
    f.store.resumeProposals();
    assertThat(sent()).doesNotContain(save("2"));
    assertThat(stored()).contains("1");
  }

  @Test
  void aTimeoutLeavesOnlyTheSentSaveUnknownAndALaterReadSeesIt() {
    f.result(checkpoint.readAsync());
    f.store.holdProposals();
    CompletionStage<Void> inFlight = checkpoint.saveAsync("1");
    CompletionStage<Void> queued = checkpoint.saveAsync("2");
    f.advance(REQUEST_TIMEOUT);

    assertThat(f.failure(inFlight))
        .isInstanceOf(LeaseIndeterminateException.class)
        .hasMessageContaining("read the checkpoint");
    assertThat(f.failure(queued)).isExactlyInstanceOf(LeaseUnavailableException.class);
    CompletionStage<Optional<SavedCheckpoint>> read = checkpoint.readAsync();
    f.store.resumeProposals();
    assertThat(f.result(read)).map(SavedCheckpoint::text).contains("1");
    assertThat(sent()).doesNotContain(save("2"));
  }

  @Test
  void aSaveThatHasTimedOutIsNotSentAgainAfterARejection() {
    f.result(checkpoint.readAsync());
    f.store.holdProposals();
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    f.advance(REQUEST_TIMEOUT);
    assertThat(f.failure(saved)).isInstanceOf(LeaseIndeterminateException.class);

    while (!f.store.arrived().isEmpty()) {
      f.store.next().reject();
    }
    int rejected = f.store.seen().size();
    f.store.resumeProposals();
    f.advance(ClientFixture.INTERVAL);

    assertThat(f.store.seen().stream().skip(rejected).map(ManualStore.Proposal::commands))
        .isNotEmpty()
        .noneMatch(commands -> commands.contains(save("1")));
  }

  @Test
  void aSaveThatWasAlwaysRejectedIsKnownToHaveNoEffect() {
    f.result(checkpoint.readAsync());
    f.store.holdProposals();
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    while (!f.isDone(saved)) {
      while (!f.store.arrived().isEmpty()) {
        f.store.next().reject();
      }
      f.advance(Duration.ofMillis(1));
    }

    assertThat(f.failure(saved)).isExactlyInstanceOf(LeaseUnavailableException.class);
    f.store.resumeProposals();
    f.advance(ClientFixture.INTERVAL);
    assertThat(stored()).isEmpty();
  }

  @Test
  void aFullStoreRejectsOnlyNewCheckpoints() {
    ClientFixture full = new ClientFixture(new Limits(2_000, 10, 10, 10, 10, 1));
    Checkpoint first = checkpointOf(full, "first");
    full.result(first.saveAsync("1"));

    assertThat(full.failure(checkpointOf(full, "second").saveAsync("1")))
        .isExactlyInstanceOf(LeaseUnavailableException.class)
        .hasMessageContainingAll("'second'", "limit of 1 checkpoints");
    full.result(first.saveAsync("2"));
  }

  private static Checkpoint checkpointOf(ClientFixture fixture, String name) {
    Lease held = fixture.holder.lease(LeaseSettings.of(name, "a", ClientFixture.TTL));
    CompletionStage<Boolean> acquired = held.acquire();
    fixture.advance(PAST_LINGER);
    assertThat(fixture.result(acquired)).isTrue();
    return held.checkpoint(held.fencingToken().orElseThrow());
  }

  @Test
  void theLargestPendingSavesAreLimitedAndSentInSmallBatches() {
    Checkpoint longest = checkpointOf(f, "n".repeat(LeaseLimits.NAME_BYTES_MAX));
    String text = "t".repeat(LeaseLimits.CHECKPOINT_BYTES_MAX);
    f.store.holdProposals();
    List<CompletionStage<Void>> saves =
        Stream.generate(() -> longest.saveAsync(text)).limit(ClientDriver.CALLS_MAX).toList();

    assertThat(f.failure(longest.saveAsync(text)))
        .isExactlyInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("calls-max");
    f.store.resumeProposals();
    f.advance(Duration.ofMillis(100));
    saves.forEach(f::result);
    assertThat(f.store.seen())
        .allMatch(each -> new BatchCodec(Limits.DEFAULT).encode(each.batch()).length <= 256 << 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCloseFollowsAPendingSave(boolean releases) {
    lease.releaseOnClose();
    f.store.holdProposals();
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    CompletionStage<Boolean> closed = f.holder.close(releases);
    f.store.resumeProposals();

    assertThat(f.result(closed)).isTrue();
    f.result(saved);
    assertThat(stored()).contains("1");
    assertThat(f.holderInStore().isEmpty()).isEqualTo(releases);
  }

  @Test
  void aCloseFailsAnUnsentSaveInTimeToRelease() {
    lease.releaseOnClose();
    f.store.holdProposals();
    CompletionStage<Void> waitsForTheGate = checkpoint.saveAsync("1");
    CompletionStage<Boolean> closed = f.holder.close();

    f.advance(ClientDriver.CLOSE_TIMEOUT.dividedBy(2));

    assertThat(f.failure(waitsForTheGate)).isInstanceOf(LeaseNotHeldException.class);
    f.store.resumeProposals();
    assertThat(f.result(closed)).isTrue();
    assertThat(f.holderInStore()).isEmpty();
    assertThat(stored()).isEmpty();
  }

  @Test
  void aCloseThatTimesOutFailsTheSavesAndRecordsTheRelease() {
    lease.releaseOnClose();
    f.result(checkpoint.readAsync());
    f.store.holdProposals();
    CompletionStage<Void> inFlight = checkpoint.saveAsync("1");
    CompletionStage<Void> queued = checkpoint.saveAsync("2");
    CompletionStage<Boolean> closed = f.holder.close();
    f.advance(ClientDriver.CLOSE_TIMEOUT);

    assertThat(f.result(closed)).isFalse();
    assertThat(f.failure(inFlight)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(f.failure(queued)).isInstanceOf(LeaseNotHeldException.class);
    assertThat(f.holder.unfinishedBatches())
        .flatMap(Batch::commands)
        .containsExactly(new Command.Release(PRINTER, token), new Command.CloseSession());
  }

  @Test
  void anOperatorDeletesOnlyTheCheckpointOfAFreeLease() {
    f.result(checkpoint.saveAsync("1"));
    assertThat(f.failure(inspector.deleteCheckpoint(PRINTER, "why")))
        .isExactlyInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("'a' holds the lease");
    f.result(lease.release());
    f.advance(PAST_LINGER);

    assertThat(f.result(inspector.deleteCheckpoint(PRINTER, "why"))).isTrue();
    assertThat(f.result(inspector.deleteCheckpoint(PRINTER, "why"))).isFalse();
    assertThat(stored()).isEmpty();
  }
}
