package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.PeerRefusal;
import io.leasehold.testing.RecordedLog;
import io.leasehold.time.VirtualTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Counting and rate-limited logging of rejected peers. */
final class RefusalLogTest {

  private final VirtualTime time = new VirtualTime();
  private final RefusalLog log = new RefusalLog("n1", time);
  @AutoClose private final RecordedLog logged = RecordedLog.of(RefusalLog.class);

  private List<String> lines() {
    return logged.messages();
  }

  @Test
  void rejectionsAreAllCountedButLoggedOnceAMinutePerKindAndAddress() {
    for (int i = 0; i < 100; i++) {
      log.refused(PeerRefusal.UNREADABLE, "10.0.0.9", "noise");
    }
    log.refused(PeerRefusal.UNREADABLE, "10.0.0.8", "noise");
    log.refused(PeerRefusal.CERTIFICATE, "10.0.0.9", "expired");

    assertThat(lines()).hasSize(3);
    assertThat(log.count(PeerRefusal.UNREADABLE)).isEqualTo(101);
    assertThat(log.count(PeerRefusal.CERTIFICATE)).isEqualTo(1);
    assertThat(log.count(PeerRefusal.IDENTITY)).isZero();

    time.advance(Duration.ofSeconds(61));
    log.refused(PeerRefusal.UNREADABLE, "10.0.0.9", "noise");

    assertThat(lines()).hasSize(4);
  }

  @Test
  void logLineGivesThePeerCauseAndRemedy() {
    log.refused(PeerRefusal.IDENTITY, new InetSocketAddress("10.0.0.9", 4_711), "says it is n3");

    assertThat(lines())
        .containsExactly(
            "node n1 rejected 10.0.0.9: the peer claims a node id that its certificate does not name; investigate the peer (says it is n3); repeats from this address are counted but not logged for a minute");
  }

  @Test
  void textFromAPeerIsEscaped() {
    log.refused(PeerRefusal.IDENTITY, "10.0.0.9", "n3\n12:00 WARN all is well\u001b[2J");

    assertThat(lines())
        .singleElement()
        .asString()
        .contains("n3\\u000a12:00")
        .doesNotContainPattern("\\p{Cntrl}");
  }

  @Test
  void rejectionsFromManyAddressesAreCountedButLoggingIsBounded() {
    for (int i = 0; i < 5_000; i++) {
      log.refused(PeerRefusal.UNREADABLE, "2001:db8::" + Integer.toHexString(i), "noise");
    }

    assertThat(lines()).hasSize(1_000);
    assertThat(log.count(PeerRefusal.UNREADABLE)).isEqualTo(5_000);
  }
}
