package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/**
 * The client when the store replaces its acquires with no-ops, as it does for a value in a mixed
 * cluster.
 */
final class UnsupportedValueTest {

  private final ClientFixture fixture = new ClientFixture();
  private final Lease valued =
      fixture.holder.lease(ClientFixture.settings("a").withName("leader").withValue("host:1"));

  private void runMixedCluster(int millis) {
    for (int elapsed = 0; elapsed < millis; elapsed += 10) {
      fixture.advance(Duration.ofMillis(10));
      while (!fixture.store.arrived().isEmpty()) {
        ManualStore.Proposal next = fixture.store.next();
        List<Command> commands =
            next.commands().stream()
                .map(each ->
                    each instanceof Command.Acquire ? new Command.Confirm("unsupported", 0) : each)
                .toList();
        next.respond(fixture.store.apply(new Batch(next.batch().origin(), commands)));
      }
    }
  }

  @Test
  void acquireFailsAfterASecondAndOtherLeasesStayRenewed() {
    Lease other = fixture.held();
    fixture.store.holdProposals();

    CompletionStage<Boolean> acquire = valued.acquire(Duration.ofHours(1));
    runMixedCluster(1_200);

    assertThat(fixture.failure(acquire))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContainingAll("'leader'", "a value needs log format 2", "upgrade");
    runMixedCluster(5_000);
    assertThat(other.checkAlive()).isTrue();
  }

  @Test
  void acquireWithAValueSucceedsIfValuesBecomeSupportedDuringItsRetries() {
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquire = valued.acquire();
    runMixedCluster(300);

    fixture.store.resumeProposals();
    fixture.advance(Duration.ofMillis(300));

    assertThat(fixture.result(acquire)).isTrue();
    assertThat(fixture.store.table().lease("leader").map(HeldLease::value)).contains("host:1");
  }
}
