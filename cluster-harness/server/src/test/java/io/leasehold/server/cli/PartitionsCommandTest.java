package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.partition.GroupStatus;
import io.leasehold.internal.partition.GroupStatus.Held;
import io.leasehold.internal.partition.GroupStatus.Participant;
import io.leasehold.internal.partition.GroupStatus.State;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.server.wire.Wire;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PartitionsCommandTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final Map<String, LeaseStatus> leases = new TreeMap<>();

  private void hold(String name, String owner, String value) {
    leases.put(
        name, new LeaseStatus(name, owner, "n1", leases.size() + 1L, TTL, TTL, 0, false, value));
  }

  private void join(String group, String id, int count, int... partitions) {
    hold(group + "/workers/" + id, id, "1 %s %s 0 ".formatted(count, count));
    for (int partition : partitions) {
      hold(group + "/partitions/" + partition, id, "1 " + count);
    }
  }

  private GroupStatus find(String name) {
    return PartitionsCommand.find(
        name,
        prefix -> {
          assertThat(LeaseLimits.faultInPrefix(prefix)).isEmpty();
          return leases.values().stream().filter(it -> it.name().startsWith(prefix)).toList();
        });
  }

  private String text(String name) {
    return GroupText.of(find(name), new Colors(false));
  }

  @Test
  void ownersAreInNumericOrderWithTheUnownedPartitions() {
    join("mail", "b#1", 12, 0, 1, 10, 11);
    join("mail", "a#2", 12, 2, 3, 4, 8);

    assertThat(text("mail"))
        .isEqualTo(
            """
            Group "mail": 8 of 12 partitions owned; unowned: 5-7, 9

            WORKER  NODE  STATE       OWNS  COUNT  CAP  PRIORITY  VALUE
            b#1     n1    REGISTERED  4     12     12   0
            a#2     n1    REGISTERED  4     12     12   0

            PARTITION  WORKER   TOKEN  REMAINING  WAITERS
            0          b#1      2      10s        0
            1          b#1      3      10s        0
            2          a#2      7      10s        0
            3          a#2      8      10s        0
            4          a#2      9      10s        0
            5          unowned
            6          unowned
            7          unowned
            8          a#2      10     10s        0
            9          unowned
            10         b#1      4      10s        0
            11         b#1      5      10s        0
            """);
  }

  @Test
  void jsonHasTheDocumentedFields() {
    hold("mail/workers/a#1", "a#1", "1 2 1 -3 a:80 x");
    hold("mail/partitions/1", "a#1", "1 2");

    assertThat(Wire.text(find("mail")))
        .isEqualTo(
            """
            {"group":"mail","count":2,"workers":[{"id":"a#1","node":"n1","state":"REGISTERED",\
            "count":2,"cap":1,"priority":-3,"value":"a:80 x","partitions":[1]}],\
            "partitions":[{"partition":1,"worker":"a#1","fencingToken":2,"remainingMillis":10000,\
            "waiters":0,"revoked":false}],"unowned":[0]}\
            """);
  }

  @Test
  void oldestWorkerDeterminesThePartitionCountAndEveryHolderIsListed() {
    join("mail", "old", 3, 0);
    join("mail", "new", 6);
    hold("mail/partitions/7", "gone", "1 8");
    hold("mail/partitions/1", "script", "");

    GroupStatus group = find("mail");

    assertThat(group.unowned()).containsExactly(2);
    assertThat(group.partitions()).map(Held::partition).containsExactly(0, 1, 7);
    assertThat(group.workers())
        .extracting(Participant::id, Participant::state)
        .containsExactly(
            tuple("old", State.REGISTERED),
            tuple("new", State.MISMATCHED),
            tuple("script", State.FOREIGN),
            tuple("gone", State.LEAVING));
  }

  @Test
  void workerWhoseTasksAllFailIsShownAsFailing() {
    VirtualTime time = new VirtualTime();
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      for (String owner : List.of("a", "b", "broken")) {
        Partitions.builder(cluster.node(owner), LeaseSettings.of("mail", owner, TTL), 12)
            .timer(time)
            .random(new SplittableRandom(owner.hashCode()))
            .startAsync(context -> {
              CompletableFuture<Void> ended = new CompletableFuture<>();
              context.onCancel(() -> ended.complete(null));
              if (owner.equals("broken")) {
                var _ =
                    time.schedule(
                        Duration.ofSeconds(3),
                        () -> ended.completeExceptionally(new IOException("planned")));
              }
              return ended;
            });
      }
      time.advance(Duration.ofSeconds(40));
      cluster
          .node("a")
          .inspector()
          .list("", 100)
          .toCompletableFuture()
          .join()
          .forEach(lease -> leases.put(lease.name(), lease));
    }

    assertThat(find("mail").workers())
        .extracting(Participant::node, Participant::state, it -> it.partitions().size())
        .containsExactlyInAnyOrder(
            tuple("a", State.REGISTERED, 6),
            tuple("b", State.REGISTERED, 6),
            tuple("broken", State.FAILING, 0));
  }

  @Test
  void groupExistsWhileItsLastWorkerIsLeaving() {
    hold("mail/partitions/1", "a", "1 3");

    assertThat(text("mail")).contains("unowned: 0, 2", "LEAVING");
  }

  @Test
  void revokedLeasesAreMarked() {
    Map.of("mail/workers/a", "1 1 1 0 ", "mail/partitions/0", "1 1")
        .forEach((name, value) ->
            leases.put(name, new LeaseStatus(name, "a", "n1", 1, TTL, TTL, 0, true, value)));

    assertThat(text("mail")).contains("LEAVING", "revoked, still held");
  }

  @Test
  void workerLeaseInAnUnknownFormatLeavesThePartitionCountUnknown() {
    hold("mail/workers/a", "a", "2 later");
    join("mail", "b", 3);

    assertThat(find("mail").count()).isNull();
    assertThat(text("mail")).contains("unknown format").containsPattern("b +n1 +MISMATCHED");
  }

  @Test
  void nestedGroupsAreSeparate() {
    List<String> groups =
        List.of("mail/eu", "mail/workers", "mail/partitions", "mail/partitions/1", "mail/", "mail");
    groups.forEach(name -> join(name, "of/" + name, 2, 0));

    for (String name : groups) {
      assertThat(find(name).workers()).map(Participant::id).containsExactly("of/" + name);
      assertThat(find(name).unowned()).containsExactly(1);
    }
    assertThat(find("mail/eu/")).isEqualTo(find("mail/eu"));
  }

  @Test
  void otherLeasesDoNotMakeAGroup() {
    join("mail/eu", "a", 1, 0);
    hold("mail/partitions/0", "script", "");
    hold("mail/workers/a", "a", "");

    for (String name : List.of("mail", "mail/", "/", "m".repeat(LeaseLimits.NAME_BYTES_MAX))) {
      assertThatThrownBy(() -> find(name)).hasMessageStartingWith("there is no group \"");
    }
  }

  @Test
  void controlCharactersAreEscaped() {
    hold("mail/workers/a\u202e", "a\u202e", "1 1 1 0 x\n\u001b[2J");
    hold("mail/partitions/0", "a\u202e", "1 1");

    assertThat(text("mail"))
        .contains("a\\u202e", "\\u001b[2J")
        .doesNotContain("\u202e", "\u001b")
        .hasLineCount(7);
  }

  @Test
  void invalidNameOrMissingAddressIsAUsageError() {
    Run blank = Run.of("partitions", " ");
    Run noAddress = Run.of("partitions", "mail");

    assertThat(blank.err()).contains("NAME must not be blank");
    assertThat(noAddress.err()).contains("--connect");
    assertThat(List.of(blank.code(), noAddress.code())).containsOnly(2);
  }
}
