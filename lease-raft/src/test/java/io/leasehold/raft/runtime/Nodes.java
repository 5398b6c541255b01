package io.leasehold.raft.runtime;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Starts, observes and closes the nodes of a scenario. */
final class Nodes {

  private Nodes() {}

  static ConditionFactory await(String fact) {
    return Awaitility.await(fact)
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(40));
  }

  static RaftLeases start(Path root, String id, List<Member> members) {
    return RaftLeases.start(MemberConfig.of("test", id, members, root.resolve(id)));
  }

  /** Starts a cluster and waits until every node serves. */
  static List<RaftLeases> cluster(Path root, String... ids) {
    List<Member> members = Stream.of(ids).map(FreeMembers::named).toList();
    List<RaftLeases> nodes = Stream.of(ids).map(id -> start(root, id, members)).toList();
    nodes.forEach(Nodes::awaitServing);
    return nodes;
  }

  static void awaitServing(RaftLeases node) {
    await("the node serves").until(() -> health(node), NodeHealth::serves);
  }

  static NodeHealth health(RaftLeases node) throws Exception {
    return node.health().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  static void makeLeader(RaftLeases node) {
    String id = node.status().node();
    await(id + " leads")
        .ignoreExceptions()
        .until(() -> node.admin().transferLeadership(id).toCompletableFuture().join());
    awaitServing(node);
  }

  /** Closes nodes concurrently. */
  static void close(List<RaftLeases> nodes) {
    nodes.stream()
        .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
