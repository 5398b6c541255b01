package io.leasehold.store.member.patches.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import org.junit.jupiter.api.Test;

final class ConflictSearchTest {

  private static final long NONE = -1;

  private final VirtualTime time = new VirtualTime();
  private final ConflictSearch search = new ConflictSearch(time);

  @Test
  void aLaterAppendWaitsForTheResponseOrItsTimeout() {
    search.nextIndex(500, 499, NONE, 0);
    assertThat(search.awaitsResponse(499)).isFalse();
    assertThat(search.awaitsResponse(900)).isTrue();
    time.advance(ConflictSearch.RESPONSE_WAIT);
    assertThat(search.awaitsResponse(900)).isFalse();
  }

  @Test
  void aFollowerThatIsOnlyBehindStartsNoSearch() {
    assertThat(search.nextIndex(900, 500, NONE, 0)).isEqualTo(500);
    assertThat(search.nextIndex(NONE, 500, NONE, 0)).isEqualTo(500);
    assertThat(search.isActive(NONE)).isFalse();
  }

  @Test
  void theSecondConflictStepsFurtherBack() {
    assertThat(search.nextIndex(500, 499, NONE, 0)).isEqualTo(499);
    assertThat(search.nextIndex(499, 498, NONE, 0)).isEqualTo(498 - ConflictSearch.STEP);
  }

  @Test
  void theFollowersCommitIndexCorrectsAStepTooFar() {
    search.nextIndex(500, 499, NONE, 0);
    assertThat(search.nextIndex(434, 490, NONE, 0)).isEqualTo(490);
  }

  @Test
  void anAcknowledgementEndsTheSearch() {
    search.nextIndex(500, 499, NONE, 0);
    assertThat(search.isActive(NONE)).isTrue();
    assertThat(search.isActive(600)).isFalse();
  }

  @Test
  void aLargeStepStopsAtAcknowledgedEntries() {
    search.nextIndex(500, 499, 480, 0);
    assertThat(search.nextIndex(499, 498, 480, 0)).isEqualTo(481);
  }

  @Test
  void onlySingleStepsLeaveTheLeadersLog() {
    search.nextIndex(500, 499, NONE, 480);
    assertThat(search.nextIndex(499, 498, NONE, 480)).isEqualTo(481);
    assertThat(search.nextIndex(480, 479, NONE, 480)).isEqualTo(479);
  }
}
