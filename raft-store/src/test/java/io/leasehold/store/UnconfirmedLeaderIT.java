package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A member says that it leads only once a majority has confirmed it. */
@ResourceLock(LostAcknowledgementIT.RECEIVED)
final class UnconfirmedLeaderIT {

  /** Distinguishes these members from those of concurrent tests. */
  private static final String PREFIX = "unconfirmed-";

  @TempDir Path root;

  @AfterEach
  void deliverAppends() {
    CodeInjectionForTesting.remove(LostAcknowledgementIT.RECEIVED);
  }

  @Test
  void membersThatWinElectionsButReachNoFollowerDoNotClaimToLead() {
    Set<String> elected = ConcurrentHashMap.newKeySet();
    CodeInjectionForTesting.put(
        LostAcknowledgementIT.RECEIVED,
        (receiver, sender, _) -> {
          if (!String.valueOf(receiver).contains(PREFIX)) {
            return false;
          }
          elected.add(String.valueOf(sender));
          throw new IllegalStateException("this append is lost");
        });
    List<Member> members =
        Stream.of("1", "2", "3").map(id -> FreeMembers.named(PREFIX + id)).toList();
    try (StoreCluster cluster = StoreCluster.start(root, members, own -> own)) {
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(10))
          .until(() -> {
            for (StoreNode node : cluster.nodes()) {
              StoreStatus status = node.status();
              assertThat(status.role()).isNotEqualTo(StoreStatus.Role.LEADER);
              assertThat(status.leader()).isEmpty();
            }
            return elected.size() >= 2;
          });

      deliverAppends();

      awaitUntil(() -> cluster.leader().status().role() == StoreStatus.Role.LEADER);
    }
  }

  @Test
  void transferCompletesOnceTheSuccessorReportsThatItLeads() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      for (boolean throughSuccessor : new boolean[] {true, false, true, false}) {
        StoreNode successor = cluster.follower();
        StoreNode caller = throughSuccessor ? successor : cluster.leader();

        assertThat(StoreCluster.get(caller.transferLeadership(successor.node()), LIMIT)).isTrue();

        assertThat(successor.status().leader()).isEqualTo(Optional.of(successor.node()));
      }
    }
  }
}
