package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large sessions on three real nodes. */
final class LargeSessionIT {

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String LONGEST_OWNER = "o".repeat(LeaseLimits.OWNER_BYTES_MAX);

  /** The leader is the first element. */
  private final List<RaftLeases> nodes = new ArrayList<>();

  private final AtomicInteger losses = new AtomicInteger();

  @BeforeEach
  void start(@TempDir Path directory) {
    List<Member> members = List.of("n1", "n2", "n3").stream().map(FreeMembers::named).toList();
    for (Member member : members) {
      nodes.add(
          RaftLeases.start(
              MemberConfig.of("large", member.id(), members, directory.resolve(member.id()))
                  .withRequestTimeout(Duration.ofSeconds(30))
                  .withCloseTimeout(Duration.ofSeconds(5))));
    }
    String leader =
        await()
            .atMost(LIMIT)
            .until(() -> nodes.getFirst().status().leader(), Optional::isPresent)
            .orElseThrow();
    Collections.swap(nodes, 0, members.stream().map(Member::id).toList().indexOf(leader));
  }

  @AfterEach
  void stop() {
    nodes.parallelStream().forEach(RaftLeases::close);
  }

  @Test
  void followerWhoseLeasesExceedOneMessageKeepsThemThroughManyHandOvers() {
    RaftLeases follower = nodes.get(1);
    List<Lease> held = hold(follower, "h".repeat(506), LONGEST_OWNER, 11_000);
    hold(nodes.get(2), "awaited-", "third", 150);
    List<CompletionStage<Boolean>> queued =
        IntStream.range(0, 150)
            .mapToObj(i -> lease(follower, "awaited-" + i, "follower").acquire(LIMIT))
            .toList();
    await()
        .atMost(LIMIT)
        .until(() -> join(follower.inspector().find("awaited-149")).orElseThrow().waiters() == 1);

    nodes.get(2).close();

    assertThat(queued).allMatch(LargeSessionIT::join);
    long handedOverNanos = System.nanoTime();
    // The first response reports the overflow; the later ones come after the reconciliation.
    for (Lease lease : held.subList(0, 3)) {
      assertThat(join(lease.acquire())).isTrue();
    }
    assertThat(held.getFirst().remaining())
        .as("renewed after the hand-overs")
        .isGreaterThanOrEqualTo(
            Duration.ofMinutes(4).minusNanos(System.nanoTime() - handedOverNanos));
    assertThat(held).allMatch(Lease::checkAlive);
    assertThat(losses).hasValue(0);
  }

  @Test
  void largeSessionIsWatchedInPagesAndClosedInManyEntries() {
    int count = 101_000; // more than an observer's backlog
    RaftLeases bystander = nodes.get(1);
    hold(nodes.get(2), "large-", "large", count);
    Lease kept = hold(bystander, "kept-", "bystander", 1).getFirst();
    AtomicInteger current = new AtomicInteger();
    var watch = bystander.inspector().watchAll(_ -> current.incrementAndGet());
    await().atMost(LIMIT).until(() -> current.get() == count + 1);
    watch.close();
    long before = bystander.status().appliedIndex();

    nodes.get(2).close();

    await().atMost(LIMIT).until(() -> bystander.status().appliedIndex() - before >= count / 500);
    // Listing all leases on each poll would take the CPU time that the cleanup needs.
    await()
        .atMost(LIMIT.multipliedBy(3))
        .until(() -> join(bystander.inspector().list("", 2)).size() == 1);
    assertThat(kept.checkAlive()).isTrue();
    assertThat(losses).hasValue(0);
  }

  private List<Lease> hold(RaftLeases node, String prefix, String owner, int count) {
    List<Lease> leases =
        IntStream.range(0, count).mapToObj(i -> lease(node, prefix + i, owner)).toList();
    for (int from = 0; from < count; from += 2_000) {
      List<Lease> part = leases.subList(from, Math.min(count, from + 2_000));
      assertThat(part.stream().map(Lease::acquire).toList()).allMatch(LargeSessionIT::join);
    }
    return leases;
  }

  private Lease lease(RaftLeases node, String name, String owner) {
    Lease lease = node.lease(LeaseSettings.of(name, owner, Duration.ofMinutes(5)));
    lease.releaseOnClose();
    lease.onLost(_ -> losses.incrementAndGet());
    return lease;
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
