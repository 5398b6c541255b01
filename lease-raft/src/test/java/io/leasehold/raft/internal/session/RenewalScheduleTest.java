package io.leasehold.raft.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RenewalScheduleTest {

  private final RenewalSchedule schedule = new RenewalSchedule(1_000);

  @Test
  void theNearestDeadlineFollowsRequestsRenewalsAndReleases() {
    schedule.renewed(0);
    assertThat(schedule.nanosLeft(500)).isEqualTo(Long.MAX_VALUE);

    schedule.add(100, 240, 500);
    assertThat(schedule.nanosLeft(550)).as("counts from the request").isEqualTo(190);
    schedule.add(30, 80, 590);
    assertThat(schedule.nanosLeft(600)).as("a shorter lease").isEqualTo(70);
    schedule.renewed(620);
    assertThat(schedule.nanosLeft(630)).isEqualTo(70);
    schedule.add(30, 80, 690);
    assertThat(schedule.nanosLeft(690)).as("a later request gains no time").isEqualTo(10);

    schedule.remove(30, 80);
    schedule.remove(30, 80);
    assertThat(schedule.nanosLeft(690)).isEqualTo(170);
  }
}
