package io.leasehold.harness.demo;

import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds two members to a cluster of three, then removes two of the original members. */
final class ResizeScene {

  private static final Duration EXIT_MAX = Duration.ofSeconds(20);

  private final Stage stage;
  private final Path folder;
  private final HeldLeases heldLeases;

  ResizeScene(Stage stage, Path folder) {
    this.stage = stage;
    this.folder = folder;
    this.heldLeases = new HeldLeases(stage);
  }

  void play() {
    stage.scene("resize", "Three members become five");
    List<String> leaderLast = stage.leaderLast();
    String survivor = leaderLast.get(0);
    heldLeases.acquire(survivor);
    stage.say(
        "%s holds %s leases (TTL %s), and all nodes are under load."
            .formatted(survivor, HeldLeases.LEASES, Figures.of(HeldLeases.TTL)));
    List<NodePlan> newNodes = newNodes();
    try (Load load = Load.on(stage)) {
      newNodes.forEach(this::add);
      List<String> all =
          Patience.until(
              survivor + " learning the new membership",
              EXIT_MAX,
              () -> Optional.of(members(survivor)).filter(members -> members.size() == 5));
      stage.check(
          all.containsAll(leaderLast)
              && newNodes.stream().map(NodePlan::id).allMatch(all::contains),
          "All five are members",
          String.join(", ", all));
      heldLeases.checkHeld(List.of(survivor));

      stage.scene("shrink", "Five members become three");
      leaderLast.subList(1, 3).forEach(id -> remove(id, survivor));
      List<String> left =
          Stream.concat(Stream.of(survivor), newNodes.stream().map(NodePlan::id)).sorted().toList();
      stage.check(members(survivor).equals(left), "Three members remain", String.join(", ", left));
      heldLeases.checkHeld(List.of(survivor));
      load.checkServed();
      stage.checkSameTables(left);
    }
    String leader = stage.cluster().leader();
    if (!leader.equals(survivor)) {
      stage.cluster().kill(leader);
      stage.say(
          "kill -9 %s: the leader, %s, dies."
              .formatted(stage.cluster().process(leader).pid(), leader));
      String next = stage.cluster().leaderOtherThan(leader);
      heldLeases.checkHeld(List.of(survivor));
      stage.check(
          NodeClient.await(stage.acquire(next, "after", Stage.TTL, Duration.ZERO)).acquired(),
          "The remaining two grant leases; the leader is " + next,
          "");
    }
  }

  /** Plans two new nodes, whose member lists include all earlier nodes. */
  private List<NodePlan> newNodes() {
    LocalCluster cluster = stage.cluster();
    NodePlan first = cluster.plan(cluster.ids().get(0));
    List<Member> members = new ArrayList<>(first.members());
    List<Integer> ports = FreePorts.find(4);
    List<NodePlan> plans = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      members.add(new Member("n" + (4 + i), HostPort.LOOPBACK, ports.get(i)));
      plans.add(
          new NodePlan(
              first.cluster(),
              "n" + (4 + i),
              members,
              folder.resolve("n" + (4 + i)),
              new HostPort(HostPort.LOOPBACK, ports.get(2 + i)),
              first.electionTimeout(),
              first.jvmOptions()));
    }
    return plans;
  }

  private void add(NodePlan plan) {
    LocalCluster cluster = stage.cluster();
    String contact = cluster.ids().get(0);
    cluster.include(plan);
    stage.addLogs(plan);
    long start = System.nanoTime();
    cluster.launch(plan.id());
    cluster.process(plan.id()).awaitReady(Stage.START_MAX);
    stage.say("%s is running after %s".formatted(plan.id(), Figures.of(Stage.since(start))));
    long change = System.nanoTime();
    var _ = NodeClient.await(stage.node(contact).addMember(plan.id(), plan.address()));
    stage.say(
        "members add %s=%s: done after %s"
            .formatted(plan.id(), plan.address(), Figures.of(Stage.since(change))));
    cluster.awaitServing(plan.id());
  }

  private void remove(String id, String contact) {
    boolean leads = stage.cluster().leader().equals(id);
    long start = System.nanoTime();
    var _ = NodeClient.await(stage.node(contact).removeMember(id));
    stage.cluster().exclude(id);
    stage.say(
        "members remove %s%s: done after %s"
            .formatted(id, leads ? " (the leader)" : "", Figures.of(Stage.since(start))));
    var process = stage.cluster().process(id);
    process.terminate();
    int code = process.awaitExit(EXIT_MAX);
    stage.say("kill -TERM %s: %s exited with code %s".formatted(process.pid(), id, code));
  }

  private List<String> members(String contact) {
    return NodeClient.await(stage.node(contact).status()).members().stream()
        .map(member -> member.id())
        .toList();
  }
}
