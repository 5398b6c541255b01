package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PRINTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.PendingReleases;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member closes without a quorum, and completes its releases at its next start. */
final class PendingReleasesTest {

  private final ClientFixture fixture = new ClientFixture();
  private final ManualStore store = fixture.store;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyLeasesWhoseWorkHasEndedAreReleased(boolean lastBatchCommits) {
    held("marked").releaseOnClose();
    Lease finished = held("finished");
    held("working");
    store.holdProposals();
    var _ = finished.release();

    List<Batch> record = close(true, lastBatchCommits);
    restart(record);

    assertThat(List.of("marked", "finished", "working"))
        .filteredOn(this::isHeld)
        .containsExactly("working");
  }

  @Test
  void nothingIsReleasedIfTheWorkHasNotStopped() {
    fixture.heldUntilClose();
    store.holdProposals();

    assertThat(close(false, false)).isEmpty();
  }

  @Test
  void confirmedCloseAndEmptySessionLeaveNoRecord() {
    fixture.heldUntilClose();
    assertThat(close(true, false)).isEmpty();

    ClientFixture idle = new ClientFixture();
    idle.store.holdProposals();
    var _ = idle.holder.close();
    idle.advance(ClientDriver.CLOSE_TIMEOUT);
    assertThat(idle.holder.unfinishedBatches()).isEmpty();
  }

  @Test
  void acquireThatCommitsAfterTheCloseIsUndone() {
    held("working");
    store.holdProposals();
    var _ = fixture.lease("a").acquire();

    List<Batch> record = close(true, true);
    assertThat(isHeld(PRINTER)).isTrue();
    restart(record);

    assertThat(isHeld(PRINTER)).isFalse();
  }

  @Test
  void laterGrantOfTheNameSurvivesEveryRepetition() {
    fixture.heldUntilClose();
    held("working");
    store.holdProposals();
    List<Batch> record = close(true, false);
    fixture.otherDoes(new Command.Revoke(PRINTER, fixture.tokenInStore(), "test", true));
    fixture.otherAcquires();

    restart(record);
    restart(record);

    assertThat(fixture.holderInStore()).contains("other");
  }

  @Test
  void largeSessionIsReleasedInSeveralBatches() {
    IntStream.range(0, 1_200).forEach(i -> held("lease-" + i).releaseOnClose());
    store.holdProposals();

    List<Batch> record = close(true, false);
    restart(record);

    assertThat(record).hasSize(3);
    assertThat(store.table().state().leases()).isZero();
    assertThat(store.table().state().sessions()).as("the other node's session").isOne();
  }

  @Test
  void recordIsKeptUntilAQuorumHasCommittedIt() {
    fixture.heldUntilClose();
    store.holdProposals();
    List<Batch> record = close(true, false);

    store.holdProposals();
    PendingReleases pending = restart(record);
    assertThat(pending.with(List.of())).isEqualTo(record).isNotEmpty();
    store.resumeProposals();
    fixture.settle();

    assertThat(pending.with(List.of())).isEmpty();
    assertThat(isHeld(PRINTER)).isFalse();
  }

  private Lease held(String name) {
    Lease lease =
        fixture.holder.lease(
            ClientFixture.settings("a").withName(name).withTtl(Duration.ofHours(1)));
    assertThat(fixture.result(lease.acquire())).isTrue();
    return lease;
  }

  private boolean isHeld(String name) {
    return store.table().lease(name).isPresent();
  }

  /** Closes the client, and then restores the quorum. */
  private List<Batch> close(boolean workStopped, boolean lastBatchCommits) {
    fixture.advance(ClientFixture.PAST_LINGER);
    var _ = fixture.holder.close(workStopped);
    fixture.advance(ClientDriver.CLOSE_TIMEOUT);
    while (!lastBatchCommits && !store.arrived().isEmpty()) {
      store.next();
    }
    store.resumeProposals();
    return fixture.holder.unfinishedBatches();
  }

  private PendingReleases restart(List<Batch> record) {
    Executor later = task -> fixture.time.schedule(Duration.ZERO, task);
    ClientRuntime runtime =
        new ClientRuntime(fixture.time, fixture.time, later, later, store::abort);
    PendingReleases pending =
        PendingReleases.start(
            runtime, new LocalTransport(store, runtime, Duration.ofMinutes(1)), record);
    fixture.settle();
    return pending;
  }
}
