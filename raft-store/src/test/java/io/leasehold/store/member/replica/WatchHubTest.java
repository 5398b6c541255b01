package io.leasehold.store.member.replica;

import static io.leasehold.testing.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.LeaseStore.Watcher;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchHubTest {

  @Test
  void onlyAFullHeapInAWatcherStopsTheReplica() {
    List<Throwable> fatal = new ArrayList<>();
    WatchHub hub = new WatchHub(fatal::add);
    Error full = new OutOfMemoryError("simulated");
    for (Throwable failure : List.of(new IllegalStateException(), new AssertionError(), full)) {
      var _ = hub.add(throwing(failure), null);
    }

    hub.replaced(1);

    assertThat(fatal).containsExactly(full);
  }

  private static Watcher throwing(Throwable failure) {
    return proxy(
        Watcher.class,
        (_, _, _) -> {
          throw failure;
        });
  }
}
