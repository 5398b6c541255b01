package io.leasehold.harness.demo;

import io.leasehold.harness.process.Patience;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Three owners request a lease concurrently. The losers then queue and are served in order. */
final class ContentionScene {

  private static final String LEASE = "printer";

  private final Stage stage;

  ContentionScene(Stage stage) {
    this.stage = stage;
  }

  /**
   * Runs the scene.
   *
   * @return the final holder, which is on a follower, and the remaining waiter
   */
  Outcome play() {
    stage.scene("contention", "Three contenders, one winner");
    stage.say("a on n1, b on n2 and c on n3 request the lease \"printer\" (TTL 3 s) concurrently.");
    long start = System.nanoTime();
    Map<String, AcquireAnswer> responses = acquireConcurrently();
    Duration took = Stage.since(start);

    List<String> winners =
        responses.keySet().stream().filter(id -> token(responses.get(id)) > 0).toList();
    String names = winners.stream().map(Stage::who).collect(Collectors.joining(", "));
    stage.check(
        winners.size() == 1,
        "Exactly one acquires it: " + names,
        "three responses in " + Figures.of(took));
    if (winners.size() != 1) {
      throw new SceneFailedException("the contention had " + winners.size() + " winners");
    }
    String winner = winners.getFirst();
    List<String> validHolders =
        stage.cluster().ids().stream().filter(id -> stage.isAlive(id, LEASE)).toList();
    stage.check(
        validHolders.equals(winners), "checkAlive() is true only for " + Stage.who(winner), "");
    return handOver(winner, token(responses.get(winner)));
  }

  private Map<String, AcquireAnswer> acquireConcurrently() {
    Map<String, CompletableFuture<AcquireAnswer>> pending = new LinkedHashMap<>();
    for (String id : stage.cluster().ids()) {
      pending.put(id, stage.acquire(id, LEASE, Stage.TTL, Duration.ZERO));
    }
    Map<String, AcquireAnswer> responses = new LinkedHashMap<>();
    pending.forEach((id, response) -> responses.put(id, NodeClient.await(response)));
    return responses;
  }

  private Outcome handOver(String winner, long firstToken) {
    List<String> waiters = stage.leaderLast().stream().filter(id -> !id.equals(winner)).toList();
    String first = waiters.get(0);
    String second = waiters.get(1);
    var firstResponse = enqueue(first, 1);
    var secondResponse = enqueue(second, 2);
    stage.say(
        "%s and %s join the queue, in that order. %s releases."
            .formatted(Stage.who(first), Stage.who(second), Stage.who(winner)));

    long start = System.nanoTime();
    boolean released = stage.release(winner, LEASE);
    AcquireAnswer granted = NodeClient.await(firstResponse);
    Duration took = Stage.since(start);
    stage.check(
        released && granted.acquired() && !secondResponse.isDone(),
        "The lease goes to the first waiter, " + Stage.who(first),
        "released and handed over in " + Figures.of(took));
    long secondToken = token(granted);
    stage.check(
        secondToken > firstToken,
        "The fencing token increased from %s to %s".formatted(firstToken, secondToken),
        "");
    return new Outcome(LEASE, first, second, secondToken, secondResponse);
  }

  private CompletableFuture<AcquireAnswer> enqueue(String id, int position) {
    CompletableFuture<AcquireAnswer> response =
        stage.acquire(id, LEASE, Stage.TTL, Duration.ofMinutes(1));
    Patience.until(
        "queueing of " + Stage.who(id),
        Duration.ofSeconds(10),
        () ->
            NodeClient.await(stage.node(id).find(LEASE)).waiters() >= position
                ? Optional.of(true)
                : Optional.empty());
    return response;
  }

  /** Returns the fencing token, or 0 if the lease was not granted. */
  private static long token(@Nullable AcquireAnswer response) {
    return response == null || response.fencingToken() == null ? 0 : response.fencingToken();
  }

  /**
   * The state of the lease at the end of the scene.
   *
   * @param holder the holder's node
   * @param waiter the waiter's node
   * @param token the holder's fencing token
   * @param waiting the pending response to the waiter's acquire
   */
  record Outcome(
      String lease,
      String holder,
      String waiter,
      long token,
      CompletableFuture<AcquireAnswer> waiting) {}
}
