package io.leasehold.memory;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each loss sends a release, whose acknowledgement extends the node's other deadlines. */
final class MassLossTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final List<LeaseLost> losses = new ArrayList<>();

  /** The local deadline is at 8 s, so the store still has the leases after the shorter pause. */
  @ParameterizedTest
  @ValueSource(ints = {9, 11})
  void pausedNodeReportsEachOfManyLossesOnce(int pauseSeconds) {
    List<String> names = IntStream.range(0, 5_000).mapToObj(i -> "lease-" + i).toList();
    List<Lease> leases = names.stream().map(name -> held("a", name, TTL)).toList();

    pause(Duration.ofSeconds(pauseSeconds));

    assertThat(losses).extracting(LeaseLost::lease).isEqualTo(names);
    assertThat(losses).allMatch(loss -> loss.reason() == LeaseLost.Reason.UNREACHABLE);
    assertThat(leases).noneMatch(Lease::checkAlive);
    assertThat(cluster.node("b").inspector().list().toCompletableFuture().join()).isEmpty();
  }

  @Test
  void releaseOfALostGrantRevivesNoQueuedAcquireButRenewsLongerLeases() {
    held("a", "printer", TTL);
    held("b", "scanner", TTL);
    var queued =
        cluster.node("a").lease(LeaseSettings.of("scanner", "a", TTL)).acquire(Duration.ofHours(1));
    Lease longer = held("a", "plotter", Duration.ofSeconds(100));

    pause(Duration.ofSeconds(9));

    assertThat(awaitFailure(queued, Duration.ZERO)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(losses).extracting(LeaseLost::lease).containsExactly("printer");
    assertThat(longer.remaining()).isEqualTo(Duration.ofSeconds(80));
  }

  private Lease held(String node, String name, Duration ttl) {
    Lease lease = cluster.node(node).lease(LeaseSettings.of(name, node, ttl));
    lease.onLost(losses::add);
    assertThat(lease.acquire()).isCompletedWithValue(true);
    return lease;
  }

  private void pause(Duration duration) {
    cluster.pause("a");
    time.advance(duration);
    cluster.resume("a");
  }
}
