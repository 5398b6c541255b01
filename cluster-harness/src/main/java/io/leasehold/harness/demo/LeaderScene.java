package io.leasehold.harness.demo;

import io.leasehold.harness.process.Patience;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.HandleView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Kills the Raft leader, and checks that holders on the other nodes keep their leases. */
final class LeaderScene {

  /** Many times the duration of an election, as recommended for a TTL. */
  private static final Duration TTL = Duration.ofSeconds(9);

  private static final int LEASES_PER_NODE = 10;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Stage stage;
  private final List<Hold> holds = new ArrayList<>();
  private int samples;
  private int failedSamples;

  LeaderScene(Stage stage) {
    this.stage = stage;
  }

  void play() {
    stage.scene("leader", "The leader is killed");
    List<String> nodes = stage.leaderLast();
    String leader = nodes.get(2);
    List<String> survivors = nodes.subList(0, 2);
    survivors.forEach(this::acquireAll);
    stage.say(
        "%s and %s hold %s leases with a TTL of %s s."
            .formatted(
                Stage.who(survivors.get(0)),
                Stage.who(survivors.get(1)),
                holds.size(),
                TTL.toSeconds()));
    long killed = System.nanoTime();
    stage.cluster().kill(leader);
    stage.say(
        "kill -9 %s: the leader, %s, dies."
            .formatted(stage.cluster().process(leader).pid(), leader));

    String next = sampleUntilLeaderChanges(leader);
    stage.say("%s is the new leader after %s.".formatted(next, Figures.of(Stage.since(killed))));
    boolean granted = survivors.stream().allMatch(this::isGrantedANewLease);
    stage.check(
        granted,
        "The store grants new leases under its new leader",
        Figures.of(Stage.since(killed)) + " after the kill");
    sample();
    stage.check(
        failedSamples == 0,
        "None of the %s leases was lost, and checkAlive() stayed true".formatted(holds.size()),
        samples + " samples");
    stage.check(
        holds.stream().allMatch(this::hasItsToken), "Every lease kept its fencing token", "");

    long restarted = System.nanoTime();
    stage.cluster().restart(leader);
    stage.say(
        "%s restarts and rejoins as a follower after %s."
            .formatted(leader, Figures.of(Stage.since(restarted))));
  }

  private void acquireAll(String node) {
    for (int i = 0; i < LEASES_PER_NODE; i++) {
      String lease = "shard-" + holds.size();
      AcquireAnswer response = NodeClient.await(stage.acquire(node, lease, TTL, Duration.ZERO));
      Long token = response.fencingToken();
      if (token == null) {
        throw new SceneFailedException(Stage.who(node) + " was not granted " + lease);
      }
      holds.add(new Hold(node, lease, token));
    }
  }

  private String sampleUntilLeaderChanges(String former) {
    CompletableFuture<String> next =
        CompletableFuture.supplyAsync(() -> stage.cluster().leaderOtherThan(former));
    while (!next.isDone()) {
      sample();
      Patience.rest(POLL_INTERVAL);
    }
    return next.join();
  }

  private void sample() {
    for (Hold hold : holds) {
      samples++;
      if (!stage.isAlive(hold.node(), hold.lease())) {
        failedSamples++;
      }
    }
  }

  private boolean isGrantedANewLease(String node) {
    return NodeClient.await(stage.acquire(node, "new-on-" + node, TTL, Duration.ZERO)).acquired();
  }

  private boolean hasItsToken(Hold hold) {
    HandleView view =
        NodeClient.await(stage.node(hold.node()).find(hold.lease(), Stage.owner(hold.node())));
    Long token = view.fencingToken();
    return view.alive() && token != null && token == hold.token();
  }

  private record Hold(String node, String lease, long token) {}
}
