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

  private final Stage stage = new Stage();
  private final Lease valued =
      stage.holder.lease(Stage.settings("a").withName("leader").withValue("host:1"));

  private void runMixedCluster(int millis) {
    for (int elapsed = 0; elapsed < millis; elapsed += 10) {
      stage.advance(Duration.ofMillis(10));
      while (!stage.store.arrived().isEmpty()) {
        ManualStore.Proposal next = stage.store.next();
        List<Command> commands =
            next.commands().stream()
                .map(
                    each ->
                        each instanceof Command.Acquire
                            ? new Command.Confirm("unsupported", 0)
                            : each)
                .toList();
        next.answer(stage.store.apply(new Batch(next.batch().origin(), commands)));
      }
    }
  }

  @Test
  void acquireFailsAfterASecondAndOtherLeasesStayRenewed() {
    Lease other = stage.held();
    stage.store.holdBack();

    CompletionStage<Boolean> acquire = valued.acquire(Duration.ofHours(1));
    runMixedCluster(1_200);

    assertThat(stage.failure(acquire))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContainingAll("'leader'", "a value needs log format 2", "upgrade");
    runMixedCluster(5_000);
    assertThat(other.checkAlive()).isTrue();
  }

  @Test
  void acquireSucceedsIfTheLeaderLearnsTheVersionsMeanwhile() {
    stage.store.holdBack();
    CompletionStage<Boolean> acquire = valued.acquire();
    runMixedCluster(300);

    stage.store.goOn();
    stage.advance(Duration.ofMillis(300));

    assertThat(stage.result(acquire)).isTrue();
    assertThat(stage.store.table().lease("leader").map(HeldLease::value)).contains("host:1");
  }
}
