package io.leasehold.harness.demo;

import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.StatusView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Deletes a member's data directory, then adds the member to the cluster again. */
final class WipedDiskScene {

  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);

  private final Stage stage;
  private final HeldLeases heldLeases;

  WipedDiskScene(Stage stage) {
    this.stage = stage;
    this.heldLeases = new HeldLeases(stage);
  }

  void play() {
    stage.scene("wiped-disk", "A node loses its disk");
    List<String> nodes = stage.leaderLast();
    String wiped = nodes.get(0);
    List<String> others = nodes.subList(1, nodes.size());
    others.forEach(heldLeases::acquire);
    NodePlan plan = stage.cluster().plan(wiped);
    stage.cluster().kill(wiped);
    WorkFolder.remove(plan.store());
    stage.say(
        ("kill -9 %s, and the data directory of %s is deleted. The other nodes hold"
                + " %s leases each and are under load.")
            .formatted(stage.cluster().process(wiped).pid(), wiped, HeldLeases.LEASES));
    try (Load load = Load.on(stage)) {
      stage.cluster().launch(wiped);
      stage.cluster().process(wiped).awaitReady(Stage.START_MAX);
      StatusView seen = awaitWaiting(wiped);
      stage.check(
          !stage.node(wiped).isHealthy(),
          wiped + " restarts but does not serve, because it has lost its Raft log and vote",
          "");
      stage.say("Status: " + seen.waitsFor());
      heldLeases.checkHeld(others);

      long start = System.nanoTime();
      StatusView after =
          NodeClient.await(stage.node(others.get(0)).addMember(wiped, plan.address()));
      stage.say(
          "members add %s=%s: done after %s"
              .formatted(wiped, plan.address(), Figures.of(Stage.since(start))));
      stage.cluster().awaitServing(wiped);
      stage.check(
          after.members().size() == nodes.size(),
          "%s is serving again, and the member count is unchanged".formatted(wiped),
          "after " + Figures.of(Stage.since(start)));
      heldLeases.checkHeld(others);
      heldLeases.acquire(wiped);
      load.checkServed();
    }
    stage.checkSameTables(nodes);
    String other = others.get(others.size() - 1);
    stage.cluster().kill(other);
    stage.say(
        "kill -9 %s: %s dies, so the quorum now needs %s."
            .formatted(stage.cluster().process(other).pid(), other, wiped));
    heldLeases.acquire(wiped);
    heldLeases.checkHeld(List.of(wiped, others.get(0)));
  }

  private StatusView awaitWaiting(String node) {
    return Patience.until(
        node + " reporting why it is not serving",
        STATUS_TIMEOUT,
        () -> {
          try {
            StatusView status = NodeClient.await(stage.node(node).status());
            return Optional.of(status)
                .filter(view -> view.waitsFor() != null && view.waitsFor().contains("members add"));
          } catch (NodeCallException notYet) {
            return Optional.empty();
          }
        });
  }
}
