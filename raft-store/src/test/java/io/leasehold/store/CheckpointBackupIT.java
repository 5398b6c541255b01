package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.SavedCheckpoint;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints through a backup, a restore and a recovery. */
final class CheckpointBackupIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  /** What every member must read, by name. */
  private final Map<String, SavedCheckpoint> expected = new TreeMap<>();

  @TempDir Path root;

  @Test
  void restoreAndRecoveryKeepEveryCheckpointAndMarkItUntilItsNextSave() throws Exception {
    Path file = root.resolve("leases.zip");
    List<Member> members;
    try (StoreCluster old = StoreCluster.start(root.resolve("old"))) {
      members = old.members();
      save(old, 1, 0, 1_000);
      StoreNode follower = old.follower();
      get(follower.snapshot(), LIMIT);
      save(old, 2, 900, 1_200);
      assertSameOnAllMembers(old);
      get(follower.backup(file), LIMIT);
    }

    Path survivor;
    try (StoreCluster restored =
        start("restored", members, config -> WithoutWait.restore(file, config))) {
      save(restored, 3, 1_100, 1_300);
      assertSameOnAllMembers(restored);
      survivor = restored.folder(restored.follower().node());
    }

    try (StoreCluster recovered =
        start("recovered", members, config -> WithoutWait.recover(survivor, config))) {
      save(recovered, 4, 0, 1);
      assertSameOnAllMembers(recovered);
    }
  }

  private StoreCluster start(String name, List<Member> members, Consumer<StoreConfig> create) {
    for (Member member : members) {
      create.accept(
          StoreConfig.of(name, member.id(), members, root.resolve(name).resolve(member.id())));
    }
    expected.replaceAll(
        (lease, old) -> new SavedCheckpoint(lease, old.text(), old.fencingToken(), true));
    return StoreCluster.start(name, root.resolve(name), members);
  }

  /** Saves a range of names in a new session, and releases them. */
  private void save(StoreCluster cluster, int session, int from, int to) throws Exception {
    StoreNode leader = cluster.leader();
    Client client = new Client(session);
    client.open(leader, TTL);
    awaitUntil("the gate opens", () -> read(leader, 0).isGateOpen());
    List<Reply> grants =
        client
            .call(
                leader,
                IntStream.range(from, to)
                    .mapToObj(i -> acquire("feed/" + i, TTL, i + 1))
                    .toArray(Command[]::new))
            .replies();
    List<Command> commands = new ArrayList<>();
    for (int i = from; i < to; i++) {
      long token = ((Reply.Granted) grants.get(i - from)).token();
      SavedCheckpoint saved =
          new SavedCheckpoint("feed/" + i, session + "\u00fc".repeat(i % 512), token, false);
      expected.put(saved.name(), saved);
      commands.add(new Command.SaveCheckpoint(saved.name(), token, saved.text(), false));
      commands.add(new Command.Release(saved.name(), token));
    }
    client.call(leader, commands.toArray(Command[]::new));
  }

  private void assertSameOnAllMembers(StoreCluster cluster) throws Exception {
    long index = cluster.leader().appliedIndex();
    List<TableDigest> digests = new ArrayList<>();
    for (StoreNode node : cluster.nodes()) {
      assertThat(read(node, index).checkpoints()).isEqualTo(List.copyOf(expected.values()));
    }
    await("the digests agree")
        .atMost(LIMIT)
        .untilAsserted(() -> {
          digests.clear();
          for (StoreNode node : cluster.nodes()) {
            digests.add(get(node.digestAt(index), LIMIT));
          }
          assertThat(digests).containsOnly(digests.getFirst());
        });
  }

  private static CheckpointPage read(StoreNode node, long index) throws Exception {
    return get(node.readAt(index), LIMIT).checkpoints(List.of(""), "", Integer.MAX_VALUE);
  }
}
