package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class BlockedServerWarningTest {

  private final AtomicBoolean blocked = new AtomicBoolean();
  private long flushed;
  private final BlockedServerWarning check =
      new BlockedServerWarning("n1", blocked::get, () -> flushed);

  @Test
  void warnsOnlyAfterConsecutiveBlockedTicksAndUntilTheServerResumes() {
    assertThat(after(BlockedServerWarning.TICKS - 1, true)).isEmpty();
    assertThat(after(1, false)).isEmpty();
    assertThat(after(BlockedServerWarning.TICKS - 1, true)).isEmpty();
    assertThat(after(1, true)).isPresent();
    assertThat(after(1, true)).isPresent();
    assertThat(after(1, false)).isEmpty();
  }

  @Test
  void logThatAdvancesIsNotBlocked() {
    assertThat(after(BlockedServerWarning.TICKS, true)).isPresent();

    for (int i = 0; i < 2 * BlockedServerWarning.TICKS; i++) {
      flushed++;
      assertThat(after(1, true)).isEmpty();
    }
  }

  @Test
  void skipsChecksOnlyDuringTheWarning() {
    for (int i = 0; i < BlockedServerWarning.TICKS; i++) {
      boolean warns = after(1, true).isPresent();
      AtomicBoolean ran = new AtomicBoolean();
      check.unlessBlocked(() -> ran.set(true)).run();
      assertThat(ran.get()).isNotEqualTo(warns);
    }
  }

  private Optional<String> after(int ticks, boolean isBlocked) {
    blocked.set(isBlocked);
    for (int i = 0; i < ticks; i++) {
      check.tick();
    }
    return check.warning();
  }
}
