package io.leasehold.harness.drill;

import io.leasehold.raft.ClusterStatus;
import io.leasehold.raft.NodeHealth;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The checks that follow each step.
 *
 * <p>No lease has had two holders, tokens have grown, and all replicas have the same digest. Every
 * holder that kept running still has its three-minute lease. Every member serves, and reports the
 * expected members, addresses and roles. After the last step, every member is ready.
 *
 * <p>To test the reported failure tolerance, the drill crashes that many voters, acquires a lease
 * through every remaining member, and expects the tolerance to fall to 0.
 */
final class Checks {

  private final Cluster cluster;
  private final Retry retry;

  Checks(Cluster cluster, Retry retry) {
    this.cluster = cluster;
    this.retry = retry;
  }

  /**
   * Runs all checks. Stopping voters comes last, because an election can hide a fault.
   *
   * @param choice selects the voters to stop
   */
  void afterStep(int choice) {
    for (Node node : cluster.nodes()) {
      serves(node);
      knowsMembers(node);
      retry.until(node.id() + " keeps its lease", () -> node.holder().checkKept());
      retry.until(node.id() + " is denied a held lease", () -> node.holder().challenge());
    }
    clientIsServed();
    digestsAreEqual();
    toleranceIsTrue(choice);
  }

  void serves(Node node) {
    retry.until("a lease is acquired through " + node.id(), () -> node.holder().probe());
  }

  void allServe() {
    cluster.nodes().forEach(this::serves);
  }

  private void clientIsServed() {
    Holder holder = cluster.client().holder();
    retry.until("the remote client acquires a lease", holder::probe);
    retry.until("the remote client keeps its lease", holder::checkKept);
  }

  private void knowsMembers(Node node) {
    List<Member> members = cluster.currentList();
    List<String> listeners =
        cluster.nodes().stream().filter(Node::isListener).map(Node::id).toList();
    retry.until(
        "%s reports the members %s and the listeners %s"
            .formatted(node.id(), Member.textOf(members), listeners),
        () -> {
          StoreStatus status = node.leases().status();
          Retry.expect(
              Set.copyOf(status.members()).equals(Set.copyOf(members)),
              Member.textOf(status.members()));
          Retry.expect(
              Set.copyOf(status.listeners()).equals(Set.copyOf(listeners)), status.listeners());
        });
  }

  private void digestsAreEqual() {
    List<TableDigest> digests =
        retry.get("all members report a digest at one index", this::digests);
    if (Set.copyOf(digests).size() > 1) {
      throw new CheckFailedException(
          "the digests of %s differ: %s".formatted(cluster.model().members(), digests));
    }
  }

  /**
   * Returns each member's table digest at one log index. The index is slightly ahead of the
   * leader's, because the holders keep writing.
   */
  private List<TableDigest> digests() {
    Node leader = cluster.leader().orElseThrow();
    long index = leader.leases().status().appliedIndex() + 4;
    List<CompletionStage<TableDigest>> responses =
        cluster.nodes().stream()
            .map(node -> node.leases().admin().digestAt(node.id(), index))
            .toList();
    while (leader.leases().status().appliedIndex() < index) {
      leader.holder().probe();
    }
    List<TableDigest> digests = responses.stream().map(Retry::await).toList();
    Retry.expect(digests.stream().map(TableDigest::index).distinct().count() == 1, digests);
    return digests;
  }

  /** Crashes as many voters as the cluster claims to tolerate. */
  private void toleranceIsTrue(int choice) {
    List<Node> voters = new ArrayList<>(cluster.voters());
    Collections.rotate(voters, choice);
    Node reporter = voters.getLast();
    awaitFullTolerance(reporter);
    List<Node> victims = voters.subList(0, cluster.model().tolerance());
    if (victims.isEmpty()) {
      return;
    }
    victims.forEach(node -> node.stop(true));
    othersServe(victims);
    clientIsServed();
    awaitTolerance(reporter, 0);
    victims.forEach(cluster::start);
    victims.forEach(this::serves);
    awaitFullTolerance(reporter);
  }

  void othersServe(List<Node> stopped) {
    List<String> ids = stopped.stream().map(Node::id).toList();
    for (Node node : cluster.nodes()) {
      if (!stopped.contains(node)) {
        retry.until(
            "%s serves without %s, as the failure tolerance claimed".formatted(node.id(), ids),
            () -> node.holder().probe());
      }
    }
  }

  void awaitFullTolerance(Node reporter) {
    awaitTolerance(reporter, cluster.model().tolerance());
  }

  /**
   * Waits until a member reports the actual failure tolerance. A lower value may be temporary, but
   * a higher value fails the check immediately.
   */
  private void awaitTolerance(Node reporter, int actual) {
    retry.until(
        reporter.id() + " reports a failure tolerance of " + actual,
        () -> {
          ClusterStatus status = Retry.await(reporter.leases().admin().status());
          int claimed = status.failureTolerance();
          if (claimed > actual) {
            throw new CheckFailedException(
                "%s claims a failure tolerance of %s, but it is %s in %s"
                    .formatted(reporter.id(), claimed, actual, status));
          }
          Retry.expect(status.serves() && claimed == actual, claimed + " in " + status);
        });
  }

  /**
   * Waits until every member is READY without warnings. Runs only after the last step, because a
   * warning can outlast its cause by several seconds.
   */
  void allAreReady() {
    for (Node node : cluster.nodes()) {
      retry.until(
          node.id() + " is READY",
          () -> {
            Retry.expect(
                node.leases().status().memberWarnings().isEmpty(),
                node.leases().status().memberWarnings());
            NodeHealth health = Retry.await(node.leases().health());
            Retry.expect(health.state() == NodeHealth.State.READY, health.reason());
          });
    }
  }
}
