package io.leasehold.store.member.patches.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LatchedSignalTest {

  @Test
  void signalsSentInAdvanceEndOnlyTheNextWait() throws InterruptedException {
    LatchedSignal signal = new LatchedSignal("test");
    signal.signal();
    signal.signal();

    assertThat(signal.await(1, TimeUnit.NANOSECONDS)).isTrue();
    assertThat(signal.await(1, TimeUnit.NANOSECONDS)).isFalse();
  }
}
