package io.leasehold.harness.up;

import static java.util.Comparator.comparingLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.up.ClusterView.HistoryEntry;
import io.leasehold.server.wire.EventView;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class HistoryTest {

  private final Set<String> down = new HashSet<>();
  private final History history = new History(() -> 7, down::contains);

  @Test
  void eventReportedBySeveralNodesIsRecordedOnce() {
    assertThat(history.onEvent("n1", event("granted", 1))).isTrue();
    assertThat(history.onEvent("n2", event("granted", 1))).isFalse();
    assertThat(history.onEvent("n2", event("released", 1))).isTrue();
    assertThat(history.onEvent("n1", event("granted", 2))).isTrue();

    assertThat(history.after(0))
        .extracting(HistoryEntry::kind)
        .containsExactly("granted", "released", "granted");
    assertThat(history.changes()).isEqualTo(3);
    assertThat(history.after(2))
        .containsExactly(
            new HistoryEntry(3, 7, "granted", "\"printer\" granted to a on n1, token 2", false));
  }

  @Test
  void initialStateEventsAreIgnored() {
    assertThat(history.onEvent("n1", event("current", 1))).isFalse();
    assertThat(history.onEvent("n1", event("free", null))).isFalse();
    assertThat(history.after(0)).isEmpty();
  }

  @Test
  void leaderIsRecordedOncePerTerm() {
    assertThat(history.onEvent("n1", EventView.leader("n1", 1))).isTrue();
    assertThat(history.onEvent("n2", EventView.leader("n1", 1))).isFalse();
    assertThat(history.onEvent("n2", EventView.leader(null, 1))).isTrue();
    assertThat(history.onEvent("n2", EventView.leader("n1", 2))).isTrue();

    assertThat(history.after(0))
        .extracting(HistoryEntry::text)
        .containsExactly(
            "n1 is the leader, term 1", "n2 has no leader", "n1 is the leader, term 2");
    assertThat(history.changes()).isZero();
  }

  @Test
  void nodeWithoutALeaderReportsAKnownOneOnce() {
    history.onEvent("n1", EventView.leader("n1", 2));
    history.onEvent("n3", EventView.leader(null, 2));

    assertThat(history.onEvent("n2", EventView.leader("n1", 2))).isFalse();
    assertThat(history.onEvent("n3", EventView.leader("n1", 2))).isTrue();
    assertThat(history.onEvent("n3", EventView.leader("n1", 2))).isFalse();

    assertThat(history.after(1))
        .extracting(HistoryEntry::text)
        .containsExactly("n3 has no leader", "n3 has a leader again: n1");
  }

  @Test
  void oldestEventsAreDroppedAtTheLimit() {
    for (long token = 1; token <= History.KEPT_MAX + 5; token++) {
      history.onEvent("n1", event("granted", token));
    }

    assertThat(history.after(0))
        .hasSize(History.KEPT_MAX)
        .first()
        .extracting("number")
        .isEqualTo(6L);
  }

  @Test
  void workerJoinsAndLeavesAreListedButPartitionMovesAreOnlyCounted() {
    down.add("n2");
    history.onEvent("n1", event("granted", "orders/workers/n2#00000000001f", "n2#00000000001f", 1));
    assertThat(history.onEvent("n1", event("granted", "orders/partitions/0", "n2#00000000001f", 2)))
        .isTrue();
    history.onEvent("n1", event("expired", "orders/partitions/0", "n2#00000000001f", 2));
    history.onEvent("n1", event("expired", "orders/workers/n2#00000000001f", "n2#00000000001f", 1));
    history.onEvent("n1", event("granted", "orders/partitions/0", "user", 3));

    assertThat(history.after(0))
        .extracting(HistoryEntry::text)
        .containsExactly(
            "n2 joined the workers of \"orders\"",
            "n2 left the workers of \"orders\": lease expired",
            "\"orders/partitions/0\" granted to user on n2, token 3");
    assertThat(history.changes()).isEqualTo(5);
  }

  @Test
  void workerOfARunningNodeLosesOnlyItsRegistration() {
    history.onEvent(
        "n1", event("released", "orders/workers/n2#00000000001f", "n2#00000000001f", 1));

    assertThat(history.after(0))
        .extracting(HistoryEntry::text)
        .containsExactly("worker n2#00000000001f lost its registration for \"orders\"");
  }

  @Test
  void loadDisplacesOnlyItsOwnEvents() {
    history.onEvent("n1", event("granted", "load-1", "a", 1));
    for (long token = 2; token < History.KEPT_MAX + 5; token++) {
      history.onEvent("n1", event("granted", "load-1", "load-generator", token));
    }
    history.add("kill", "n1 was killed");

    assertThat(history.after(0))
        .hasSize(History.KEPT_MAX + 2)
        .isSortedAccordingTo(comparingLong(HistoryEntry::number))
        .filteredOn(entry -> !entry.isLoad())
        .extracting(HistoryEntry::kind)
        .containsExactly("granted", "kill");
  }

  private static EventView event(String kind, String lease, String owner, long token) {
    return new EventView(kind, lease, owner, "n2", token, null, null, null, null, null, null);
  }

  private static EventView event(String kind, @Nullable Long token) {
    return new EventView(kind, "printer", "a", "n1", token, null, null, null, null, null, null);
  }

  private static EventView event(String kind, long token) {
    return event(kind, Long.valueOf(token));
  }
}
