package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The guide's leader election. */
final class LeaderElectionTest {

  @Test
  void observerFollowsTheLeadersAddressThroughAFailover() {
    VirtualTime time = new VirtualTime();
    InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
    for (String node : List.of("a", "b")) {
      LeaseSettings settings =
          LeaseSettings.of("leaders/orders", node, Duration.ofSeconds(10))
              .withValue(node + ":8443");
      Singleton.builder(cluster.node(node), settings)
          .timer(time)
          .startAsync(context -> {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            context.onCancel(() -> ended.complete(null));
            return ended;
          });
    }
    LeaseProvider leases = cluster.node("observer");
    AtomicReference<LeaseEvent> leader = new AtomicReference<>();
    Consumer<LeaseEvent> observer =
        event -> {
          boolean held = event.kind() == Kind.CURRENT || event.kind() == Kind.GRANTED;
          leader.set(held ? event : null); // has value() and fencingToken()
        };
    Subscription watch = leases.inspector().watch("leaders/orders", observer);
    assertThat(leader)
        .hasValue(new LeaseEvent(Kind.CURRENT, "leaders/orders", "a", "a", 1, "a:8443"));

    cluster.crash("a");
    time.advance(Duration.ofSeconds(10));

    assertThat(leader)
        .hasValue(new LeaseEvent(Kind.GRANTED, "leaders/orders", "b", "b", 2, "b:8443"));
    watch.close();
    cluster.close();
  }
}
