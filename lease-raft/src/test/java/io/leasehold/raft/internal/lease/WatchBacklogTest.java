package io.leasehold.raft.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import org.junit.jupiter.api.Test;

final class WatchBacklogTest {

  @Test
  void backlogRejectsEventsOnceTheirValuesReachTheSizeLimit() {
    WatchBacklog backlog = new WatchBacklog();
    var grant =
        new WatchBacklog.Indexed(
            1, new LeaseEvent(LeaseEvent.Kind.GRANTED, "printer", "a", "n1", 1, "v".repeat(1_024)));
    for (int i = 0; i < 8_192; i++) {
      assertThat(backlog.offer(grant)).isTrue();
    }

    assertThat(backlog.offer(grant)).isFalse();
    assertThat(backlog.poll()).isEqualTo(grant);
    assertThat(backlog.offer(grant)).isTrue();
    backlog.clear();
    assertThat(backlog.offer(grant)).isTrue();
  }
}
