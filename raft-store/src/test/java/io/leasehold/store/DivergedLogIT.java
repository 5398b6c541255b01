package io.leasehold.store;

import static io.leasehold.store.LostAcknowledgementIT.RECEIVED;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A deposed leader returns with many entries that no other member has. */
@ResourceLock(RECEIVED)
final class DivergedLogIT {

  private static final String PREFIX = "diverged";
  private static final int ENTRIES = 400;

  private final AtomicLong sessions = new AtomicLong();

  @AfterEach
  void removeHook() {
    CodeInjectionForTesting.remove(RECEIVED);
  }

  @Test
  void theLeaderFindsTheDivergenceInFewSteps(@TempDir Path root) {
    List<Member> members = Stream.of(1, 2, 3).map(i -> FreeMembers.named(PREFIX + i)).toList();
    try (StoreCluster cluster = StoreCluster.start(root, members, DivergedLogIT::patient)) {
      long shared = newClient().open(cluster.leader(), LIMIT).index();
      String deposed = stopLeaderWithUncommittedEntries(cluster, shared);
      while (newClient().open(cluster.leader(), LIMIT).index() < shared + 2 * ENTRIES) {
        proposeMany(cluster.leader());
      }
      // A new leader starts its search at the end of its own log.
      StoreNode successor = cluster.follower();
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> StoreCluster.get(successor.transferLeadership(successor.node()), LIMIT));

      NavigableSet<Long> tried = new ConcurrentSkipListSet<>();
      onEntries(
          deposed,
          entries -> {
            if (tried.add(entries.getFirst().getIndex()) && tried.first() > shared + 1) {
              proposeOne(successor); // gives the leader an entry to pipeline
            }
          });
      cluster.awaitSameIndex(cluster.start(deposed), successor);

      assertThat(tried.headSet(shared + ENTRIES)).hasSizeBetween(2, ENTRIES / 2);
    }
  }

  private String stopLeaderWithUncommittedEntries(StoreCluster cluster, long shared) {
    StoreNode leader = cluster.leader();
    long term = leader.status().term();
    AtomicLong appended = new AtomicLong();
    onEntries(
        PREFIX,
        entries -> {
          LogEntryProto last = entries.getLast();
          if (last.getTerm() == term) {
            appended.accumulateAndGet(last.getIndex(), Math::max);
            throw new IllegalStateException("the test drops these entries");
          }
        });
    proposeMany(leader);
    awaitUntil(() -> appended.get() >= shared + ENTRIES);
    cluster.stop(leader.node());
    return leader.node();
  }

  private void proposeMany(StoreNode node) {
    for (int i = 0; i < ENTRIES; i++) {
      proposeOne(node);
    }
  }

  private void proposeOne(StoreNode node) {
    Command open = new Command.OpenSession("c", Duration.ofHours(1).toNanos());
    var _ = node.propose(newClient().batch(open), 0);
  }

  private Client newClient() {
    return new Client(sessions.incrementAndGet());
  }

  private static void onEntries(String receivers, Consumer<List<LogEntryProto>> action) {
    CodeInjectionForTesting.put(
        RECEIVED,
        (local, _, args) -> {
          List<LogEntryProto> entries = ((AppendEntriesRequestProto) args[1]).getEntriesList();
          if (local.toString().startsWith(receivers) && !entries.isEmpty()) {
            action.accept(entries);
          }
          return true;
        });
  }

  private static StoreConfig patient(StoreConfig config) {
    return config
        .withElectionTimeout(Duration.ofSeconds(3), Duration.ofSeconds(5))
        .withCloseTimeout(Duration.ZERO);
  }
}
