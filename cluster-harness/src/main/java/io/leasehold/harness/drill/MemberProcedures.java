package io.leasehold.harness.drill;

import io.leasehold.harness.drill.Step.Flag;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.ClusterStatus;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.member.files.Layout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The procedures of docs/operations.md that change or restart members. */
final class MemberProcedures {

  private static final Logger LOG = LoggerFactory.getLogger(MemberProcedures.class);

  /**
   * The longest wait for a leader after each restart while members move to new addresses. A quorum
   * may be impossible until the remaining members have restarted.
   */
  private static final Duration MOVE_PAUSE = Duration.ofMillis(700);

  private final Cluster cluster;
  private final Checks checks;
  private final Retry retry;

  MemberProcedures(Cluster cluster, Checks checks, Retry retry) {
    this.cluster = cluster;
    this.checks = checks;
    this.retry = retry;
  }

  void add(Step step, Injection fault) {
    join(cluster.create(step.target(), step.has(Flag.LISTENER)), step, fault);
  }

  void wipe(Step step, Injection fault) {
    Node node = cluster.node(step.target());
    node.stop(step.has(Flag.KILLED));
    WorkFolder.remove(node.directory());
    updateList(node, step);
    cluster.others(node).forEach(checks::serves);
    join(node, step, fault);
  }

  private void join(Node node, Step step, Injection fault) {
    AtomicLong term = new AtomicLong(cluster.term());
    cluster.start(node);
    fault.trigger();
    retry.until(
        node.id() + " is added",
        () -> {
          if (node.leases().status().dismissed() && cluster.term() > term.get()) {
            LOG.info(
                "emptying {} again, because the leader changed during its addition", node.id());
            term.set(cluster.term());
            node.stop(false);
            WorkFolder.remove(node.directory());
            cluster.start(node);
          }
          if (step.has(Flag.AUTO_REPLACE)) {
            node.holder().probe();
          } else {
            Retry.await(admin(step, cluster.others(node)).addMember(node.member()));
          }
        });
    retry.until(node.id() + " serves after its addition succeeded", () -> node.holder().probe());
  }

  void remove(Step step, Injection fault) {
    Node node = cluster.node(step.target());
    if (step.has(Flag.KILLED)) {
      node.stop(true);
    }
    fault.trigger();
    AtomicBoolean sent = new AtomicBoolean();
    retry.until(
        node.id() + " is removed",
        () -> {
          ClusterAdmin admin = admin(step, cluster.others(node));
          // As the manual says, retry the removal only if the member is still listed.
          if (!sent.getAndSet(true) || isListed(node, admin)) {
            Retry.await(admin.removeMember(node.id()));
          }
        });
    cluster.discard(node);
  }

  private static boolean isListed(Node node, ClusterAdmin admin) {
    ClusterStatus status = Retry.await(admin.status());
    Retry.expect(status.serves(), status);
    return status.member(node.id()).isPresent();
  }

  void move(Step step, Injection fault) {
    List<Node> moved = cluster.nodes(step.target());
    moved.forEach(cluster::assignNewAddress);
    for (Node node : cluster.nodes()) {
      updateList(node, step);
      Map<String, Member> list = new TreeMap<>();
      node.list().forEach(member -> list.put(member.id(), member));
      moved.forEach(each -> list.put(each.id(), each.member()));
      node.setList(list.values());
    }
    if (step.has(Flag.TOGETHER)) {
      restartTogether(step, fault);
      return;
    }
    fault.trigger();
    for (Node node : cluster.nodes()) {
      node.stop(false);
      cluster.start(node);
      Retry.occurs(MOVE_PAUSE, () -> node.status().flatMap(StoreStatus::leader).isPresent());
    }
  }

  void restart(Step step, Injection fault) {
    cluster.nodes(step.target()).forEach(node -> updateList(node, step));
    if (step.has(Flag.TOGETHER)) {
      restartTogether(step, fault);
    } else {
      restartInTurn(step, fault);
    }
  }

  void restartTogether(Step step, Injection fault) {
    cluster.stopAll(step.has(Flag.KILLED));
    fault.trigger();
    cluster.nodes().forEach(cluster::start);
  }

  /** Stops each member as soon as the reported failure tolerance allows it. */
  void restartInTurn(Step step, Injection fault) {
    fault.trigger();
    for (Node node : cluster.nodes(step.target())) {
      checks.awaitFullTolerance(node);
      node.stop(step.has(Flag.KILLED));
      if (cluster.model().tolerance() > 0) {
        checks.othersServe(List.of(node));
      }
      cluster.start(node);
    }
  }

  void rebuildTable(Step step, Injection fault) {
    Node node = cluster.node(step.target());
    node.stop(step.has(Flag.KILLED));
    WorkFolder.remove(Layout.table(node.directory()));
    fault.trigger();
    cluster.start(node);
  }

  void transfer(Step step, Injection fault) {
    Node node = cluster.node(step.target());
    long expectedTerm = cluster.term() + (cluster.leader().equals(Optional.of(node)) ? 0 : 1);
    fault.trigger();
    retry.until(
        "leadership is transferred to " + node.id(),
        () ->
            Retry.expect(
                Retry.await(admin(step, cluster.nodes()).transferLeadership(node.id())),
                "another leader"));
    retry.until(
        node.id() + " leads after the transfer succeeded, unless another election followed",
        () -> {
          Node leader = cluster.leader().orElseThrow();
          Retry.expect(leader.equals(node) || cluster.term() > expectedTerm, leader.id());
        });
  }

  private void updateList(Node node, Step step) {
    if (!step.has(Flag.STALE)) {
      node.setList(cluster.currentList());
    }
  }

  /**
   * Returns the admin API of one candidate, chosen by a hash of the step so that a replay uses the
   * same member.
   */
  private ClusterAdmin admin(Step step, List<Node> candidates) {
    Node node = candidates.get(Math.floorMod(step.toString().hashCode(), candidates.size()));
    return cluster.admin(node, step.has(Flag.REMOTE));
  }
}
