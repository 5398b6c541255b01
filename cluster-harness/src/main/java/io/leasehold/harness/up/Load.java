package io.leasehold.harness.up;

import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.EventView;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A small load generator: an owner on each node repeatedly acquires and releases one of two leases.
 * Confined to the event loop.
 */
final class Load {

  /** Tells the load's grants from those of a user, who can acquire the same leases. */
  private static final String OWNER = "load-generator";

  private static final List<String> LEASES = List.of("load-1", "load-2");
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration WAIT = Duration.ofSeconds(2);
  private static final Duration HELD = Duration.ofMillis(100);
  private static final Duration REST = Duration.ofMillis(50);
  private static final Duration REST_AFTER_FAILURE = Duration.ofMillis(500);

  private final Playground playground;
  private final Executor loop;
  private final Timer timer;
  private int round;
  private boolean isOn;

  Load(Playground playground, Executor loop, Timer timer) {
    this.playground = playground;
    this.loop = loop;
    this.timer = timer;
  }

  /** Whether the event is about a grant of the load generator. */
  static boolean isSubjectOf(EventView event) {
    return OWNER.equals(event.owner()) && event.name() != null && LEASES.contains(event.name());
  }

  /** Starts the load. Idempotent. */
  void start() {
    if (isOn) {
      return;
    }
    isOn = true;
    round++;
    int number = 0;
    for (String id : playground.ids()) {
      cycle(id, LEASES.get(number++ % LEASES.size()), round);
    }
  }

  /** Stops the load after the cycles in progress. Idempotent. */
  void stop() {
    isOn = false;
  }

  private void cycle(String id, String lease, int begun) {
    if (!isOn || begun != round) {
      return;
    }
    if (playground.state(id) != Playground.Condition.RUNNING) {
      after(REST_AFTER_FAILURE, () -> cycle(id, lease, begun));
      return;
    }
    NodeClient client = playground.client(id);
    CompletableFuture<AcquireAnswer> answer = client.acquireUntilShutdown(lease, OWNER, TTL, WAIT);
    var _ =
        answer.whenComplete((got, _) ->
            loop.execute(() -> {
              if (got != null && got.acquired()) {
                after(HELD, () -> release(id, lease, begun));
              } else {
                after(REST_AFTER_FAILURE, () -> cycle(id, lease, begun));
              }
            }));
  }

  private void release(String id, String lease, int begun) {
    var _ =
        playground
            .client(id)
            .release(lease, OWNER)
            .whenComplete((_, _) -> loop.execute(() -> after(REST, () -> cycle(id, lease, begun))));
  }

  private void after(Duration delay, Runnable task) {
    var _ = timer.schedule(delay, task);
  }
}
