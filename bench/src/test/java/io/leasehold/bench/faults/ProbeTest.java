package io.leasehold.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ProbeTest {

  private final AtomicLong clock = new AtomicLong(100);
  private final Probe probe = new Probe(clock::get);

  @Test
  void failedRequestDoesNotEndAPause() {
    respond(110, false);
    respond(130, true);
    respond(135, true);

    assertThat(probe.firstSuccess()).isCompletedWithValue(130L);
    assertThat(probe.longestPause()).isEqualTo(30);
  }

  @Test
  void pauseThatStillLastsCounts() {
    respond(110, true);
    clock.set(150);

    assertThat(probe.longestPause()).isEqualTo(40);
  }

  private void respond(long time, boolean success) {
    clock.set(time);
    probe.onResponse(success);
  }
}
