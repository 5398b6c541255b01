package io.leasehold.store.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Who has to go when one more connection comes. */
final class ConnectionLimitsTest {

  private static final InetSocketAddress HERE = new InetSocketAddress("10.0.0.1", 1);
  private static final InetSocketAddress THERE = new InetSocketAddress("10.0.0.2", 1);

  private static final Duration MOMENT = Duration.ofMillis(500);

  private final VirtualTime time = new VirtualTime();
  private final ConnectionLimits<String> limits =
      new ConnectionLimits<>(new ConnectionLimits.Bounds(3, MOMENT, 4, 6), time);

  @Test
  void whoHasHadItsMomentGoesForTheOneTooMany() {
    limits.opened("a", HERE);
    limits.opened("b", HERE);
    limits.opened("c", HERE);
    time.advance(MOMENT);

    assertThat(limits.opened("d", HERE)).containsExactly("a");
    assertThat(limits.opened("e", HERE)).isEmpty();
    time.advance(MOMENT);
    assertThat(limits.opened("f", HERE)).containsExactly("b", "c");
    assertThat(limits.shown("b")).isFalse();
  }

  @Test
  void whoHasBegunToSpeakGoesOnlyWhenThereIsNoRoomAtAll() {
    limits.opened("a", HERE);
    limits.opened("b", HERE);
    limits.opened("c", HERE);
    limits.spoke("a");
    time.advance(MOMENT);

    assertThat(limits.opened("d", HERE)).isEmpty();
    assertThat(limits.opened("e", HERE)).containsExactly("a");
    assertThat(limits.shown("b")).isTrue();
  }

  @Test
  void beforeThatOnlyWhenThereIsNoRoomAtAll() {
    limits.opened("a", HERE);
    limits.opened("b", HERE);
    limits.opened("c", HERE);
    time.advance(MOMENT.minusNanos(1));

    assertThat(limits.opened("d", HERE)).isEmpty();
    assertThat(limits.opened("e", HERE)).containsExactly("a");
  }

  @Test
  void whoHasShownWhoItIsStays() {
    limits.opened("a", HERE);
    assertThat(limits.shown("a")).isTrue();
    limits.opened("b", HERE);
    limits.opened("c", HERE);
    limits.opened("d", HERE);
    time.advance(MOMENT);

    assertThat(limits.opened("e", HERE)).containsExactly("b");
  }

  @Test
  void whoOpensManyPushesItselfOutAndNobodyElse() {
    limits.opened("member", THERE);
    limits.opened("a", HERE);
    limits.opened("b", new InetSocketAddress("10.0.0.1", 2));
    time.advance(MOMENT);

    assertThat(limits.opened("c", HERE)).containsExactly("a");
    time.advance(MOMENT);
    assertThat(limits.opened("d", HERE)).containsExactly("b");
    assertThat(limits.shown("member")).isTrue();
  }

  @Test
  void whoHasLeftTakesNoPlace() {
    limits.opened("a", HERE);
    limits.opened("b", HERE);
    limits.opened("c", HERE);
    limits.closed("b", false);
    time.advance(MOMENT);

    assertThat(limits.opened("d", HERE)).isEmpty();
    time.advance(MOMENT);
    assertThat(limits.opened("e", HERE)).containsExactly("a");
  }

  @Test
  void inAllThereIsALimitToo() {
    for (String each : new String[] {"a", "b", "c", "d", "e"}) {
      limits.opened(each, HERE);
      limits.shown(each);
    }
    assertThat(limits.opened("f", HERE)).isEmpty();
    assertThat(limits.opened("g", THERE)).containsExactly("f");
    assertThat(limits.shown("g")).isTrue();

    assertThat(limits.opened("h", THERE)).containsExactly("h");
    limits.closed("a", true);
    assertThat(limits.opened("i", THERE)).isEmpty();
  }

  @Test
  void fullPortEvictsFromTheHostWithMostOpenHandshakes() {
    limits.opened("closed", THERE);
    limits.closed("closed", false);
    limits.opened("established", THERE);
    limits.shown("established");
    limits.opened("member", THERE);
    limits.opened("a", HERE);
    limits.opened("b", HERE);
    limits.opened("c", HERE);

    assertThat(limits.opened("d", HERE)).containsExactly("a");
  }
}
