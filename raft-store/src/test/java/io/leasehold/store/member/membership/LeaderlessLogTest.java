package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LeaderlessLogTest {

  private static final Optional<Duration> NO_LEADER = Optional.empty();
  private static final Optional<Duration> LEADER = Optional.of(Duration.ZERO);

  private final VirtualTime time = new VirtualTime();
  private final PauseDetector pauses = new PauseDetector("n1", time);
  private LeaderlessLog log = new LeaderlessLog(Duration.ofSeconds(1), pauses, time);

  /** Checks once a second. */
  private List<String> check(int times, Optional<Duration> leaderSilence) {
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      time.advance(Duration.ofSeconds(1));
      pauses.tick(true);
      log.check(leaderSilence).ifPresent(warnings::add);
    }
    return warnings;
  }

  @Test
  void warnsAfterFiveSecondsAndThenEveryFiveMinutes() {
    assertThat(check(5, NO_LEADER)).isEmpty();
    assertThat(check(300, NO_LEADER)).singleElement().asString().contains("no leader for 5 s");
    assertThat(check(1, NO_LEADER)).singleElement().asString().contains("no leader for 305 s");
  }

  @Test
  void eachOutageIsTimedAndReportedSeparately() {
    check(10, NO_LEADER);
    assertThat(check(100, LEADER)).isEmpty();

    assertThat(check(5, NO_LEADER)).isEmpty();
    assertThat(check(1, NO_LEADER)).hasSize(1);
  }

  @Test
  void unresponsiveLeaderCausesTheNoLeaderWarning() {
    assertThat(check(6, Optional.of(Duration.ofSeconds(2)))).hasSize(1);
  }

  @Test
  void localPauseDoesNotCountAsTimeWithoutALeader() {
    check(1, NO_LEADER);
    time.advance(Duration.ofMinutes(1));

    assertThat(check(5, NO_LEADER)).isEmpty();
  }

  @Test
  void slowElectionsGetMoreTime() {
    log = new LeaderlessLog(Duration.ofSeconds(10), pauses, time);

    assertThat(check(30, NO_LEADER)).isEmpty();
    assertThat(check(1, NO_LEADER)).hasSize(1);
  }
}
