package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.tls.HandshakeThreads;
import io.leasehold.time.VirtualTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HandshakeQueueTest {
  private static final InetSocketAddress HOST_A = new InetSocketAddress("10.0.0.1", 1);
  private static final InetSocketAddress HOST_B = new InetSocketAddress("10.0.0.2", 1);

  private final VirtualTime time = new VirtualTime();
  private final HandshakeQueue<Integer> queue = new HandshakeQueue<>(2, time);

  @ParameterizedTest
  @CsvSource({"true, 256", "false, 2048"})
  void fullQueueRejectsUntilAPlaceIsFree(boolean backsOff, int places) {
    fill(places, backsOff);
    assertThat(queue.offer(-1, HOST_A, backsOff)).contains(-1);

    queue.remove(0);

    assertThat(queue.offer(-2, HOST_A, backsOff)).isEmpty();
    assertThat(queue.poll()).contains(1);
  }

  @Test
  void floodFromOneHostNeitherExcludesNorDelaysAnother() {
    fill(2_048, false);

    assertThat(queue.offer(-1, HOST_B, true)).contains(2_047);
    assertThat(queue.poll()).contains(0);
    assertThat(queue.poll()).contains(-1);
  }

  @Test
  void queuedPeersWithoutBackoffAreNotEvictedBelowTheirOwnQueueLimit() {
    fill(300, false);

    assertThat(queue.offer(-1, HOST_B, true)).isEmpty();
  }

  @Test
  void peerWithoutBackoffHasALongerQueueTimeout() {
    fill(1, false);
    assertThat(queue.offer(1, HOST_A, true)).isEmpty();
    assertThat(queue.expired()).isEmpty();

    time.advance(Duration.ofSeconds(4));
    assertThat(queue.expired()).containsExactly(1);
    time.advance(Duration.ofSeconds(5));
    assertThat(queue.expired()).containsExactly(0);
    assertThat(queue.poll()).isEmpty();
  }

  @Test
  void handshakesInProgressRunFirstAndNewOnesRunNewestFirst() {
    List<Runnable> pool = new ArrayList<>();
    List<String> order = new ArrayList<>();
    HandshakeThreads threads = new HandshakeThreads(pool::add);
    threads.begin(() -> order.add("old"));
    threads.begin(() -> order.add("new"));
    threads.begin(() -> order.add("closed")).close();
    threads.proceed(() -> order.add("begun"));

    pool.forEach(Runnable::run);

    assertThat(order).containsExactly("begun", "new", "old");
  }

  private void fill(int count, boolean backsOff) {
    for (int i = 0; i < count; i++) {
      assertThat(queue.offer(i, HOST_A, backsOff)).isEmpty();
    }
  }
}
