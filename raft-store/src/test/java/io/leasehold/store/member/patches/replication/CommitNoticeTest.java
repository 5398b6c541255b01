package io.leasehold.store.member.patches.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CommitNoticeTest {

  private static final long DEFERRAL = CommitNotice.DEFERRAL.toNanos();

  private final CommitNotice notice = new CommitNotice(0);

  @Test
  void urgentNoticeIsDueImmediatelyAndOnce() {
    assertThat(notice.take(0)).isFalse();
    notice.requestNow(5);
    notice.sent(4);

    assertThat(notice.take(0)).isTrue();
    assertThat(notice.take(DEFERRAL)).isFalse();
  }

  @Test
  void urgentNoticeIsDroppedIfAnAppendHasCarriedIt() {
    notice.sent(5);
    notice.requestNow(5);

    assertThat(notice.take(0)).isFalse();
  }

  @Test
  void noticeStaysUrgentUntilAppendsReachItsIndex() {
    notice.requestSoon(9, 0);
    assertThat(notice.isUrgent()).isFalse();
    notice.requestNow(5);
    notice.sent(4);
    assertThat(notice.isUrgent()).isTrue();

    notice.sent(5);
    assertThat(notice.isUrgent()).isFalse();
  }

  @Test
  void requestForAnOlderIndexKeepsAnUrgentNotice() {
    notice.sent(4);
    notice.requestNow(5);
    notice.requestNow(4);

    assertThat(notice.take(0)).isTrue();
  }

  @Test
  void laterCommitsDoNotPostponeADeferredNotice() {
    assertThat(notice.requestSoon(5, 0)).isTrue();
    assertThat(notice.requestSoon(6, DEFERRAL - 1)).isFalse();

    assertThat(notice.waitNanos(DEFERRAL - 1)).isEqualTo(1);
    assertThat(notice.take(DEFERRAL - 1)).isFalse();
    assertThat(notice.take(DEFERRAL)).isTrue();
    assertThat(notice.waitNanos(DEFERRAL)).isEqualTo(Long.MAX_VALUE);
    assertThat(notice.requestSoon(7, DEFERRAL)).isTrue();
  }

  @Test
  void busyLogNeedsOneWakeUpAndOneHeartbeatAtItsEnd() {
    long now = 0;
    for (int index = 1; index <= 100; index++) {
      notice.sent(index - 1);
      assertThat(notice.waitNanos(now) <= DEFERRAL).isEqualTo(index > 1);
      assertThat(notice.requestSoon(index, now)).isEqualTo(index == 1);
      now += DEFERRAL / 2;
      assertThat(notice.take(now)).isFalse();
    }

    assertThat(notice.take(now + DEFERRAL / 2)).isTrue();
  }
}
