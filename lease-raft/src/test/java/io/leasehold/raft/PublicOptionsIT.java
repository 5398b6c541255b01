package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the options of {@link RaftLeases} on real nodes, through the public API only. */
final class PublicOptionsIT {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path root;

  /** Two members, so that the first has no quorum until the second starts. */
  private final List<Member> members = FreeMembers.three().subList(0, 2);

  @Test
  void leaderChangesAndLossesAreReportedOnTheCallbackExecutor() {
    ExecutorService executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "app"));
    List<String> calls = new CopyOnWriteArrayList<>();
    Consumer<Object> record = value -> calls.add(value + " on " + Thread.currentThread().getName());
    List<Optional<String>> afterUnsubscribing = new CopyOnWriteArrayList<>();
    try {
      try (RaftLeases first = RaftLeases.builder(config("n1")).callbackExecutor(executor).start()) {
        first.onLeaderChange(afterUnsubscribing::add).close();
        first.onLeaderChange(leader -> record.accept(leader.orElse("none")));
        Lease lease = first.lease(LeaseSettings.of("printer", "a", MINUTE));
        lease.onLost(lost -> record.accept(lost.reason()));
        lease.acquire().thenAccept(record);

        try (RaftLeases second = RaftLeases.start(config("n2"))) {
          await().atMost(MINUTE).until(() -> calls.contains("true on app"));
          second.inspector().revoke("printer", lease.fencingToken().orElseThrow(), "test");
          await().atMost(MINUTE).until(() -> calls.contains("REVOKED on app"));

          for (String leader : List.of("n1", "n2")) {
            await()
                .atMost(MINUTE)
                .ignoreExceptions()
                .until(() -> first.admin().transferLeadership(leader).toCompletableFuture().join());
            await().atMost(MINUTE).until(() -> calls.contains(leader + " on app"));
          }
        }
      }
      assertThat(afterUnsubscribing).noneMatch(Optional::isPresent);
      assertThat(executor.isShutdown()).isFalse();
    } finally {
      executor.shutdown();
    }
  }

  @Test
  void acquireBeyondCallsMaxIsRejectedAndEarlierOnesSucceed() {
    try (RaftLeases first = RaftLeases.start(config("n1").withCallsMax(2))) {
      List<CompletionStage<Boolean>> accepted = List.of(acquire(first, "a"), acquire(first, "b"));

      assertThat(awaitFailure(acquire(first, "c"), MINUTE))
          .isInstanceOf(LeaseUnavailableException.class)
          .hasMessageContaining("calls-max");

      try (RaftLeases second = RaftLeases.start(config("n2"))) {
        accepted.forEach(call -> assertThat(call).succeedsWithin(MINUTE).isEqualTo(true));
        assertThat(acquire(second, "c")).succeedsWithin(MINUTE).isEqualTo(true);
        assertThat(acquire(first, "d")).succeedsWithin(MINUTE).isEqualTo(true);
      }
    }
  }

  private static CompletionStage<Boolean> acquire(RaftLeases leases, String name) {
    return leases.lease(LeaseSettings.of(name, "owner", MINUTE)).acquire();
  }

  private MemberConfig config(String node) {
    return MemberConfig.of("options", node, members, root.resolve(node))
        .withRequestTimeout(MINUTE)
        .withCloseTimeout(Duration.ZERO);
  }
}
