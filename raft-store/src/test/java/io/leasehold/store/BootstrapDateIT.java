package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.replica.Replica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that keep one bootstrap date in their configuration while the days pass. */
@NullMarked
final class BootstrapDateIT {

  private static final LocalDate DATE = LocalDate.parse("2026-03-31");
  private static final Instant END = Instant.parse("2026-04-01T12:00:00Z");

  private final List<Member> members = FreeMembers.three().subList(0, 2);
  private final List<Replica> running = new ArrayList<>();
  private volatile Instant now = END.minusSeconds(1);

  @TempDir Path root;

  @AfterEach
  void stopAll() {
    running.forEach(Replica::close);
    running.clear();
  }

  @Test
  void membersThatLoseTheirDisksAfterTheDateFormNoSecondCluster() throws IOException {
    awaitLeader(start("n1", DATE), start("n2", DATE));
    stopAll();
    now = END;
    awaitLeader(start("n1", DATE), start("n2", DATE));
    stopAll();
    StoreCluster.delete(root.resolve("n1"));
    StoreCluster.delete(root.resolve("n2"));

    for (Replica node : List.of(start("n1", DATE), start("n2", DATE))) {
      assertKeepsWaiting(node, "no listed member", "2026-03-31 has passed", "bootstrap=2026-04-01");
    }
  }

  @Test
  void permissionEndsWhileAMemberWaitsForItsPeer() {
    Replica n1 = start("n1", DATE);
    awaitUntil(n1::isAccepted);

    now = END;

    awaitUntil(() -> !n1.isAccepted());
    Replica n2 = start("n2", DATE.plusDays(1));
    assertKeepsWaiting(n1, "no listed member", "2026-03-31 has passed");
    assertKeepsWaiting(n2, "n1 may not bootstrap", "bootstrap=2026-04-01");
    assertThat(n2.isAccepted()).isTrue();
  }

  @Test
  void distantDateFormsNoCluster() {
    LocalDate distant = LocalDate.parse("2099-12-31");

    for (Replica node : List.of(start("n1", distant), start("n2", distant))) {
      assertKeepsWaiting(node, "no listed member", "7 days ahead", "bootstrap=2026-04-01");
    }
  }

  private Replica start(String id, LocalDate date) {
    InstantSource clock = () -> now;
    StoreConfig config = StoreConfig.of("test", id, members, root.resolve(id)).withBootstrap(date);
    running.add(Replica.start(config, System::nanoTime, clock.withZone(ZoneOffset.UTC)));
    return running.getLast();
  }

  private static void awaitLeader(Replica... nodes) {
    for (Replica node : nodes) {
      awaitUntil(() -> node.status().leader().isPresent());
    }
  }

  private static void assertKeepsWaiting(Replica node, String... why) {
    await()
        .during(Duration.ofSeconds(1))
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(node.status().waitsFor().orElse("it has formed a cluster"))
                .containsSubsequence(why));
  }
}
