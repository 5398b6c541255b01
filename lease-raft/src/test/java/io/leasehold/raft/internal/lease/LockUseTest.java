package io.leasehold.raft.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LockUseTest {

  private static final Duration PAUSE = LockUse.PAUSE_MAX.dividedBy(2);

  private final VirtualTime time = new VirtualTime();
  private final LockUse use = new LockUse(time);

  @Test
  void providerWithoutRecentLocksIsNotInUse() {
    assertThat(use.continues(false)).isFalse();

    use.noteUse();
    time.advance(LockUse.PAUSE_MAX);

    assertThat(use.continues(false)).isFalse();
  }

  @Test
  void briefLocksCountAlthoughNoneIsSeenOpen() {
    for (int item = 0; item < 10; item++) {
      use.noteUse();
      time.advance(PAUSE);

      assertThat(use.continues(false)).isTrue();
    }
  }

  @Test
  void pauseAfterALongLockCountsFromItsEnd() {
    use.noteUse();
    time.advance(Duration.ofMinutes(1));
    assertThat(use.continues(true)).isTrue();

    time.advance(PAUSE);
    assertThat(use.continues(false)).isTrue();
    time.advance(PAUSE);
    assertThat(use.continues(false)).isFalse();
  }
}
