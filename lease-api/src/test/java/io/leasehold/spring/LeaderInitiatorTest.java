package io.leasehold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/**
 * Spring Integration's leader election on leases. Spring sleeps between heartbeats, but the leases
 * and their waits use virtual time.
 */
@Timeout(60)
final class LeaderInitiatorTest {

  private static final LeaseSettings SETTINGS =
      LeaseSettings.of("leaders/", "app", Duration.ofSeconds(1));

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final List<String> history = new CopyOnWriteArrayList<>();
  private final LockRegistryLeaderInitiator first = initiator("n1");
  private final LockRegistryLeaderInitiator second = initiator("n2");

  @AfterEach
  void stop() {
    first.destroy();
    second.destroy();
    cluster.close();
  }

  private LockRegistryLeaderInitiator initiator(String node) {
    LockRegistryLeaderInitiator initiator =
        new LockRegistryLeaderInitiator(
            new LeaseLockRegistry(cluster.node(node), SETTINGS), new RecordingCandidate(node));
    initiator.setApplicationEventPublisher(_ -> {});
    initiator.setHeartBeatMillis(20);
    initiator.setBusyWaitMillis(300);
    return initiator;
  }

  private void startBoth() {
    first.start();
    awaitLeader(first);
    second.start();
    await("the second node queues").until(() -> waiters() == 1);
  }

  private int waiters() {
    return cluster.node("n2").inspector().list().toCompletableFuture().join().getFirst().waiters();
  }

  private static void awaitLeader(LockRegistryLeaderInitiator initiator) {
    await("the node becomes leader").until(() -> initiator.getContext().isLeader());
  }

  /** Ignores order, because a leader unlocks before it notifies its candidate. */
  private void awaitHistory(String... events) {
    await("the expected events")
        .untilAsserted(() -> assertThat(history).containsExactlyInAnyOrder(events));
  }

  @Test
  void otherNodeLeadsAfterTheLeaderYields() {
    startBoth();

    first.getContext().yield();

    awaitLeader(second);
    awaitHistory("n1 granted", "n1 revoked", "n2 granted");
  }

  @Test
  void otherNodeLeadsAfterTheLeaderStops() {
    startBoth();

    first.stop();

    awaitLeader(second);
    awaitHistory("n1 granted", "n1 revoked", "n2 granted");
  }

  @Test
  void partitionedLeaderIsRevokedAndCanLeadAgain() {
    startBoth();

    cluster.disconnect("n1");
    time.advance(SETTINGS.ttl().multipliedBy(2));
    awaitLeader(second);
    awaitHistory("n1 granted", "n1 revoked", "n2 granted");
    cluster.reconnect("n1");
    second.stop();

    awaitLeader(first);
    awaitHistory("n1 granted", "n1 revoked", "n2 granted", "n2 revoked", "n1 granted");
  }

  /** Records when leadership is granted and revoked. */
  private final class RecordingCandidate implements Candidate {

    private final String node;

    RecordingCandidate(String node) {
      this.node = node;
    }

    @Override
    public String getRole() {
      return "coordinator";
    }

    @Override
    public String getId() {
      return node;
    }

    @Override
    public void onGranted(Context context) {
      history.add(node + " granted");
    }

    @Override
    public void onRevoked(Context context) {
      history.add(node + " revoked");
    }
  }
}
