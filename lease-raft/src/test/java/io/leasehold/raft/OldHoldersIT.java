package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored or recovered cluster waits for the holders of grants that its data may lack. */
final class OldHoldersIT {

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String WAITING = "the new cluster grants nothing before";

  @TempDir Path root;
  private final List<RaftLeases> running = new ArrayList<>();

  @AfterEach
  void stop() {
    running.forEach(RaftLeases::close);
    running.clear();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingIsGrantedWithinTheLongestTtlEvenAfterARestart(boolean recover) {
    Path backup = stoppedCluster();
    int clientPort = FreeMembers.named("port").port();
    MemberConfig config =
        config("n1", List.of(FreeMembers.named("n1")))
            .withClientPort(clientPort)
            .withRequestTimeout(Duration.ofSeconds(2));
    if (recover) {
      RaftLeases.recover(root.resolve("old"), config);
    } else {
      RaftLeases.restore(backup, config);
    }
    start(config.withEphemeralPort());
    stop();

    RaftLeases member = start(config.withEphemeralPort());

    assertRejected(acquire(member));
    assertRejected(member.timedLease("missing", "b").orElseThrow().acquire(HOUR));
    NodeHealth health = member.health().toCompletableFuture().join();
    assertThat(health.state()).isEqualTo(NodeHealth.State.NOT_SERVING);
    assertThat(health.reason()).contains("may work for 1h", WAITING);
    assertThat(health.needsRestart()).isFalse();
    assertThat(RaftLeases.internalsOf(member).isAccepted()).as("Spring's readiness").isTrue();
    RemoteLeasesConfig remote =
        RemoteLeasesConfig.of("new", "127.0.0.1:" + clientPort)
            .withRequestTimeout(Duration.ofSeconds(5));
    try (RemoteLeases client = RemoteLeases.connect(remote)) {
      await().atMost(LIMIT).untilAsserted(() -> assertRejected(acquire(client)));
    }
  }

  @Test
  void clusterServesOnceTheLongestWaitOfAnyMemberHasEnded() {
    Path backup = stoppedCluster();
    Duration wait = Duration.ofSeconds(10);
    List<Member> members = FreeMembers.three();
    RaftLeases.restore(backup, config("n1", members), Duration.ZERO);
    RaftLeases.restore(backup, config("n2", members), Duration.ZERO);
    long restoredNanos = System.nanoTime();
    RaftLeases.restore(backup, config("n3", members), wait);

    members.forEach(member -> start(config(member.id(), members)));

    assertThat(acquire(running.getFirst())).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(Duration.ofNanos(System.nanoTime() - restoredNanos)).isGreaterThanOrEqualTo(wait);
    assertThat(running.getFirst().inspector().find("saved").toCompletableFuture().join())
        .isPresent();
  }

  @Test
  void repeatedRestoreWithoutAWaitServesImmediately() {
    Path backup = stoppedCluster();
    List<Member> members = List.of(FreeMembers.named("n1"));
    RaftLeases.restore(backup, config("n1", members));
    start(config("n1", members).withEphemeralPort());
    stop();
    MemberConfig again = MemberConfig.of("new", "n1", members, root.resolve("again"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> RaftLeases.restore(backup, again, Duration.ofSeconds(-1)))
        .withMessageContaining("must be between 0 and 24 h");
    RaftLeases.restore(backup, again, Duration.ZERO);

    assertThat(acquire(start(again.withRequestTimeout(LIMIT).withEphemeralPort())))
        .succeedsWithin(LIMIT)
        .isEqualTo(true);
  }

  private Path stoppedCluster() {
    Path backup = root.resolve("leases.zip");
    MemberConfig config =
        MemberConfig.of("old", "n1", List.of(FreeMembers.named("n1")), root.resolve("old"));
    try (RaftLeases old = RaftLeases.start(config.withRequestTimeout(LIMIT).withEphemeralPort())) {
      assertThat(old.timedLease("saved", "a").orElseThrow().acquire(HOUR))
          .succeedsWithin(LIMIT)
          .isEqualTo(true);
      old.admin().backup(backup).toCompletableFuture().join();
      assertThat(old.timedLease("missing", "a").orElseThrow().acquire(HOUR))
          .succeedsWithin(LIMIT)
          .isEqualTo(true);
    }
    return backup;
  }

  private MemberConfig config(String id, List<Member> members) {
    return MemberConfig.of("new", id, members, root.resolve(id)).withRequestTimeout(LIMIT);
  }

  private RaftLeases start(MemberConfig config) {
    running.add(RaftLeases.start(config));
    return running.getLast();
  }

  private static CompletionStage<Boolean> acquire(LeaseProvider provider) {
    return provider.lease(LeaseSettings.of("free", "b", HOUR)).acquire();
  }

  private static void assertRejected(CompletionStage<?> acquire) {
    assertThat(awaitFailure(acquire, LIMIT))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining(WAITING);
  }
}
