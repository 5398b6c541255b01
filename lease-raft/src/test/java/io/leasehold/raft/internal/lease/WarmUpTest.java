package io.leasehold.raft.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WarmUpTest {

  @Test
  void warmUpAcquiresAndReleasesALeaseOnTheCallingThread() {
    assertThat(WarmUp.run()).isTrue();
  }
}
