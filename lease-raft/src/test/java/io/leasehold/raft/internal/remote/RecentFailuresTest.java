package io.leasehold.raft.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecentFailuresTest {

  private final RecentFailures failures = new RecentFailures();

  @Test
  void addressesWithTheSameLatestReasonShareIt() {
    failures.add(new Address("c", 1), "timeout");
    failures.add(new Address("a", 1), "refused");
    failures.add(new Address("b", 1), "unknown host");
    failures.add(new Address("c", 1), "refused");

    assertThat(failures.summary()).isEqualTo("a:1, c:1: refused. b:1: unknown host");
  }
}
