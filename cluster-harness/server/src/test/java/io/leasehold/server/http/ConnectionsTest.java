package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConnectionsTest {

  private final VirtualTime time = new VirtualTime();
  private final List<Integer> aborted = new ArrayList<>();
  private final Connections<Integer> connections = new Connections<>(time, aborted::add);

  @Test
  void longestIdleConnectionIsEvicted() {
    open(0, Connections.OPEN_MAX);
    sendRequest(0);
    connections.requestEnded(0);
    assertThat(aborted).isEmpty();

    open(10_000, 2);

    assertThat(aborted).containsExactly(1, 2);
    assertThat(connections.size()).isEqualTo(Connections.OPEN_MAX);
  }

  @Test
  void holdersAreEvictedOnlyOnceFewOthersAreIdle() {
    open(0, Connections.OPEN_MAX);
    sendRequest(0);
    connections.servesHolder(0);
    connections.requestEnded(0);
    open(10_000, Connections.OPEN_MAX);
    assertThat(aborted).doesNotContain(0);

    for (int each = 5; each < Connections.OPEN_MAX; each++) {
      sendRequest(10_000 + each);
    }
    open(20_000, 1);
    assertThat(aborted).endsWith(0);
  }

  @Test
  void requestThatWaitsForAdmissionMakesRoom() {
    open(0, Connections.OPEN_MAX);
    for (int each = 0; each < Connections.OPEN_MAX; each++) {
      sendRequest(each);
      connections.setQueued(each, true);
    }
    connections.setQueued(0, false);

    open(10_000, 1);
    assertThat(aborted).containsExactly(1);
  }

  @Test
  void newConnectionIsClosedIfNoneIsIdle() {
    open(0, Connections.OPEN_MAX);
    for (int each = 0; each < Connections.OPEN_MAX; each++) {
      sendRequest(each);
    }

    open(10_000, 1);
    connections.requestEnded(7);
    open(10_001, 1);
    connections.closed(8);
    open(10_002, 1);

    assertThat(aborted).containsExactly(10_000, 7);
    assertThat(connections.size()).isEqualTo(Connections.OPEN_MAX);
  }

  @Test
  void connectionTimesOutOnlyBeforeItsFirstRequestHeaders() {
    open(0, 3);
    connections.headersReceived(1);
    connections.closed(2);

    time.advance(Connections.HEADER_TIMEOUT.minusNanos(1));
    assertThat(aborted).isEmpty();
    time.advance(Duration.ofNanos(1));
    assertThat(aborted).containsExactly(0);
    time.advance(Duration.ofHours(1));

    assertThat(aborted).containsExactly(0);
    assertThat(connections.size()).isEqualTo(1);
  }

  private void open(int first, int count) {
    for (int each = first; each < first + count; each++) {
      connections.opened(each);
    }
  }

  private void sendRequest(int connection) {
    connections.headersReceived(connection);
    connections.requestStarted(connection);
  }
}
