package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Eviction of connections when a new one exceeds a limit. */
final class ConnectionLimitsTest {

  private static final InetSocketAddress HOST_A = new InetSocketAddress("10.0.0.1", 1);
  private static final InetSocketAddress HOST_B = new InetSocketAddress("10.0.0.2", 1);

  private static final Duration GRACE_PERIOD = Duration.ofMillis(500);

  private final VirtualTime time = new VirtualTime();
  private final ConnectionLimits<String> limits =
      new ConnectionLimits<>(new ConnectionLimits.Bounds(3, GRACE_PERIOD, 4, 6), time);

  @Test
  void excessSilentConnectionsAreEvictedAfterTheGracePeriod() {
    openFromHostA("a", "b", "c");
    time.advance(GRACE_PERIOD);

    assertThat(limits.opened("d", HOST_A)).containsExactly("a");
    assertThat(limits.opened("e", HOST_A)).isEmpty();
    time.advance(GRACE_PERIOD);
    assertThat(limits.opened("f", HOST_A)).containsExactly("b", "c");
    assertThat(limits.shown("b")).isFalse();
  }

  @Test
  void connectionThatHasSentDataIsEvictedOnlyAtTheHardLimit() {
    openFromHostA("a", "b", "c");
    limits.handshakeStarted("a");
    time.advance(GRACE_PERIOD);

    assertThat(limits.opened("d", HOST_A)).isEmpty();
    assertThat(limits.opened("e", HOST_A)).containsExactly("a");
    assertThat(limits.shown("b")).isTrue();
  }

  @Test
  void connectionInItsGracePeriodIsEvictedOnlyAtTheHardLimit() {
    openFromHostA("a", "b", "c");
    time.advance(GRACE_PERIOD.minusNanos(1));

    assertThat(limits.opened("d", HOST_A)).isEmpty();
    assertThat(limits.opened("e", HOST_A)).containsExactly("a");
  }

  @Test
  void identifiedConnectionIsNotEvicted() {
    limits.opened("a", HOST_A);
    assertThat(limits.shown("a")).isTrue();
    openFromHostA("b", "c", "d");
    time.advance(GRACE_PERIOD);

    assertThat(limits.opened("e", HOST_A)).containsExactly("b");
  }

  @Test
  void hostWithManyConnectionsEvictsOnlyItsOwn() {
    limits.opened("member", HOST_B);
    limits.opened("a", HOST_A);
    limits.opened("b", new InetSocketAddress("10.0.0.1", 2));
    time.advance(GRACE_PERIOD);

    assertThat(limits.opened("c", HOST_A)).containsExactly("a");
    time.advance(GRACE_PERIOD);
    assertThat(limits.opened("d", HOST_A)).containsExactly("b");
    assertThat(limits.shown("member")).isTrue();
  }

  @Test
  void closedConnectionFreesItsSlot() {
    openFromHostA("a", "b", "c");
    limits.closed("b", false);
    time.advance(GRACE_PERIOD);

    assertThat(limits.opened("d", HOST_A)).isEmpty();
    time.advance(GRACE_PERIOD);
    assertThat(limits.opened("e", HOST_A)).containsExactly("a");
  }

  @Test
  void totalConnectionsAreLimited() {
    for (String each : new String[] {"a", "b", "c", "d", "e"}) {
      limits.opened(each, HOST_A);
      limits.shown(each);
    }
    assertThat(limits.opened("f", HOST_A)).isEmpty();
    assertThat(limits.opened("g", HOST_B)).containsExactly("f");
    assertThat(limits.shown("g")).isTrue();

    assertThat(limits.opened("h", HOST_B)).containsExactly("h");
    limits.closed("a", true);
    assertThat(limits.opened("i", HOST_B)).isEmpty();
  }

  @Test
  void fullPortEvictsFromTheHostWithMostOpenHandshakes() {
    limits.opened("closed", HOST_B);
    limits.closed("closed", false);
    limits.opened("established", HOST_B);
    limits.shown("established");
    limits.opened("member", HOST_B);
    openFromHostA("a", "b", "c");

    assertThat(limits.opened("d", HOST_A)).containsExactly("a");
  }

  private void openFromHostA(String... connections) {
    for (String each : connections) {
      limits.opened(each, HOST_A);
    }
  }
}
