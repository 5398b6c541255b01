package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.store.StoreCluster.token;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseReading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The data of a cluster that has run for a while, for tests that damage copies of it. Member n1 has
 * two snapshots and a compacted log, and table files that it shares with both snapshots, one and
 * none.
 *
 * @param lastToken the token of a released lease, which is newer than the backup
 */
record StoppedCluster(Path root, List<Member> members, List<HeldLease> leases, long lastToken) {

  static final Duration TTL = Duration.ofHours(1);

  /** Far ahead of the clock, from which a new cluster would otherwise get greater tokens anyway. */
  private static final long TOKEN_FLOOR = 4_000_000_000_000_000L;

  static StoppedCluster create(Path root, int size) throws Exception {
    List<Member> members = FreeMembers.three().subList(0, size);
    UnaryOperator<StoreConfig> options =
        config ->
            (size == 1 ? config.withEphemeralPort() : config).withFencingTokenFloor(TOKEN_FLOOR);
    Client client = new Client(1);
    try (StoreCluster cluster = stopped("test", root, members)) {
      int count = 0;
      for (int term = 1; term <= 4; term++) {
        cluster.stopAll(); // A new term closes the log segment.
        members.forEach(member -> cluster.start(member.id(), options));
        StoreNode leader = cluster.leader();
        if (term == 1) {
          client.open(leader, TTL);
        } else if (term < 4) {
          awaitEverywhere(cluster, client.call(leader).index());
          get(cluster.node("n1").snapshot(), LIMIT);
        }
        for (int i = 0; i < 20 && term < 4; i++) {
          count++;
          awaitEverywhere(
              cluster, client.call(leader, acquire("held-" + count, TTL, count)).index());
        }
      }
      StoreNode n1 = cluster.node("n1");
      get(n1.backupConfirmed(root.resolve("backup.zip")), LIMIT);
      long token = token(client.call(n1, acquire("released", TTL, count + 1)));
      long index = client.call(n1, new Command.Release("released", token)).index();
      awaitEverywhere(cluster, index);
      List<HeldLease> leases = leasesAt(n1, index);
      assertThat(leases).hasSize(count);
      assertThat(token).isGreaterThan(TOKEN_FLOOR);
      awaitUntil(() -> Files.exists(root.resolve("n1/node.applied")));
      return new StoppedCluster(root, members, leases, token);
    }
  }

  private static void awaitEverywhere(StoreCluster cluster, long index) throws Exception {
    for (StoreNode node : cluster.nodes()) {
      get(node.readAt(index), LIMIT);
    }
  }

  static List<HeldLease> leasesAt(StoreNode node, long index) throws Exception {
    return get(node.readAt(index), LIMIT).all().leases().stream().map(LeaseReading::lease).toList();
  }

  static StoreCluster stopped(String name, Path root, List<Member> members) {
    return new StoreCluster(
        name,
        root,
        members,
        config ->
            config
                .withCloseTimeout(Duration.ZERO)
                .withReadTimeout(LIMIT)
                .withElectionTimeout(Duration.ofMillis(250), Duration.ofMillis(500)));
  }

  Path backup() {
    return root.resolve("backup.zip");
  }

  /** Returns n1's files, relative to its data directory. */
  List<Path> files() throws IOException {
    Path n1 = root.resolve("n1");
    return new FileTree(n1).hashes().keySet().stream().map(n1::relativize).toList();
  }

  /** Returns a copy that is not started yet. Copies share their ports, so run one at a time. */
  StoreCluster copyTo(Path target) throws IOException {
    new FileTree(root).copyWithHardLinksTo(target);
    return stopped("test", target, members);
  }
}
