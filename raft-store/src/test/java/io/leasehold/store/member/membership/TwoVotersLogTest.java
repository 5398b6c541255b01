package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TwoVotersLogTest {

  private static final List<Member> THREE = Member.parseAll("n1=a:1,n2=b:1,n3=c:1");

  private final VirtualTime time = new VirtualTime();
  private final TwoVotersLog log = new TwoVotersLog(time);

  private Optional<String> check(int voters) {
    return log.check(THREE.subList(0, voters));
  }

  @Test
  void startWithTwoVotersWarnsOnce() {
    assertThat(check(2)).get().asString().contains("tolerates no failure", "n1 and n2");
    time.advance(Duration.ofDays(1));
    assertThat(check(2)).isEmpty();
  }

  /** A node that waits to be added has no voters. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void changeToTwoVotersWarnsOnlyIfItLasts(int before) {
    assertThat(check(before)).isEmpty();
    time.advance(TwoVotersLog.CHANGE_MAX.minusMillis(1));
    assertThat(check(2)).isEmpty();
    time.advance(Duration.ofMillis(1));
    assertThat(check(2)).isPresent();
  }

  @Test
  void eachReductionToTwoVotersWarns() {
    assertThat(check(2)).isPresent();
    assertThat(check(3)).isEmpty();
    time.advance(TwoVotersLog.CHANGE_MAX);
    assertThat(check(2)).isPresent();
  }
}
