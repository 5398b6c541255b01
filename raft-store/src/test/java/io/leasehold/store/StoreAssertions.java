package io.leasehold.store;

import static io.leasehold.testing.Waits.LIMIT;
import static io.leasehold.testing.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions on real members. */
public final class StoreAssertions {

  /** Differs between processes, which may use one data directory in turn. */
  private static final AtomicLong SESSIONS = new AtomicLong(System.nanoTime());

  private StoreAssertions() {}

  public static void assertStartFails(ThrowingCallable start, String... message) {
    assertThatThrownBy(start)
        .isInstanceOf(StoreStartException.class)
        .hasMessageContainingAll(message);
  }

  static void awaitWaiting(StoreNode node, String why) {
    awaitAsserted(() -> assertThat(node.status().waitsFor()).get().asString().contains(why));
  }

  /**
   * Asserts that a member gives these reasons, in order, throughout a second, and has no leader.
   */
  static void assertKeepsWaiting(StoreNode node, String... why) {
    await()
        .during(Duration.ofSeconds(1))
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(node.status().waitsFor().orElse("it has formed a cluster"))
                .containsSubsequence(why));
    assertThat(node.status().leader()).isEmpty();
  }

  /** Asserts that the lease {@code held} has a holder once the node has applied the index. */
  static void assertHeld(StoreNode node, long index) throws Exception {
    assertThat(StoreCluster.get(node.readAt(index), LIMIT).find("held").leases()).hasSize(1);
  }

  /** Asserts that a new session opens through the node. */
  static void assertServes(StoreNode node) {
    StoreCluster.Client client = new StoreCluster.Client(SESSIONS.incrementAndGet());
    assertThat(client.open(node, LIMIT).status()).isEqualTo(BatchReply.Status.APPLIED);
  }
}
