package io.leasehold.harness.demo;

import io.leasehold.harness.process.Patience;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.HandleView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Pauses the holder's process for longer than the TTL, then resumes it. */
final class PauseScene {

  private static final String LEASE = "ledger";

  private final Stage stage;

  PauseScene(Stage stage) {
    this.stage = stage;
  }

  void play() {
    stage.scene("pause", "The holder is paused");
    List<String> nodes = stage.leaderLast();
    String holder = nodes.get(0);
    String contender = nodes.get(1);
    List<EventView> losses = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> listening = listen(holder, losses);

    AcquireAnswer first = NodeClient.await(stage.acquire(holder, LEASE, Stage.TTL, Duration.ZERO));
    CompletableFuture<AcquireAnswer> waiting =
        stage.acquire(contender, LEASE, Stage.TTL, Duration.ofMinutes(1));
    stage.say(
        "%s holds the lease \"%s\", and %s is queued."
            .formatted(Stage.who(holder), LEASE, Stage.who(contender)));
    long paused = System.nanoTime();
    stage.cluster().pause(holder);
    stage.say(
        "kill -STOP %s: %s is paused, as in a long garbage collection."
            .formatted(stage.cluster().process(holder).pid(), holder));
    AcquireAnswer second = NodeClient.await(waiting);
    stage.check(
        second.acquired(),
        "%s takes over while %s is paused".formatted(Stage.who(contender), holder),
        Figures.of(Stage.since(paused)) + " after the pause began");

    // Sent during the pause, so that it is the first request that the node handles on resuming.
    CompletableFuture<HandleView> pending = stage.node(holder).find(LEASE, Stage.owner(holder));
    stage.cluster().resume(holder);
    HandleView resumed = NodeClient.await(pending);
    stage.check(
        !resumed.alive(),
        "kill -CONT: %s resumes, and its first checkAlive() is false".formatted(holder),
        "paused for " + Figures.of(Stage.since(paused)));

    awaitLoss(losses);
    stage.check(
        stage.isAlive(contender, LEASE) && !stage.isAlive(holder, LEASE),
        "checkAlive() is true only for %s".formatted(Stage.who(contender)),
        "");
    // A duplicate onLost call would have happened by now: the node has learned of the loss from its
    // clock, its replica and the store.
    boolean unusedReleased = stage.release(contender, LEASE);
    Long token = first.fencingToken();
    stage.check(
        losses.size() == 1 && token != null && token.equals(losses.getFirst().fencingToken()),
        "onLost was called exactly once, for the hold with token " + token,
        losses.stream().map(loss -> loss.reason() + "").collect(Collectors.joining(", ")));
    listening.cancel(true);
  }

  private CompletableFuture<Void> listen(String node, List<EventView> losses) {
    CompletableFuture<Boolean> began = new CompletableFuture<>();
    CompletableFuture<Void> listening =
        stage
            .node(node)
            .events(event -> {
              began.complete(true);
              if (event.event().equals("lost") && LEASE.equals(event.name())) {
                losses.add(event);
              }
            });
    boolean unusedBegan = began.orTimeout(10, TimeUnit.SECONDS).join();
    return listening;
  }

  private static void awaitLoss(List<EventView> losses) {
    Patience.until(
        "a call of onLost",
        Duration.ofSeconds(10),
        () -> losses.isEmpty() ? Optional.empty() : Optional.of(true));
  }
}
