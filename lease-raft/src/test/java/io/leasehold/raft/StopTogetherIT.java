package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which members wait in {@code close()} for a tick on another member, whose grace is an hour. */
final class StopTogetherIT {

  private static final Duration TTL = ofSeconds(5);

  private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();
  private final CompletableFuture<Boolean> aliveAtTheEnd = new CompletableFuture<>();
  private ServingCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new ServingCluster(directory, config -> config);
  }

  @AfterEach
  void stop() {
    mayFinish.complete(null);
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tickKeepsItsLeaseWhileAllMembersClose(boolean onTheLeader) {
    String worker = onTheLeader ? cluster.leader() : cluster.follower();
    startTick(worker);

    var closed = close(Stream.concat(Stream.of(worker), others(worker).stream()).toList());

    assertTickOutlastsItsTtl();
    assertThat(closed).succeedsWithin(LIMIT);
  }

  @Test
  void twoOfFiveMembersLeaveAndTheOthersKeepTheQuorum() {
    cluster.add("n4");
    cluster.add("n5");
    startTick("n1");
    var worker = close(List.of("n1"));

    assertThat(close(List.of("n2"))).succeedsWithin(LIMIT);
    awaitUntil(() -> Stream.of("n1", "n3", "n4", "n5").allMatch(this::serves));
    assertThat(close(List.of("n3"))).succeedsWithin(LIMIT);
    var rest = close(List.of("n4", "n5"));

    assertTickOutlastsItsTtl();
    assertThat(CompletableFuture.allOf(worker, rest)).succeedsWithin(LIMIT);
  }

  @Test
  void waitingMemberLeavesOnceAnotherHasRestarted() {
    startTick("n1");
    var worker = close(List.of("n1"));
    cluster.stop("n2");
    var waiting = close(List.of("n3"));
    assertStaysPending(waiting, ofSeconds(3));

    cluster.start("n2");

    assertThat(waiting).succeedsWithin(LIMIT);
    assertTickOutlastsItsTtl();
    assertThat(worker).succeedsWithin(LIMIT);
  }

  @Test
  void secondCloseOfAWaitingMemberWaitsToo() {
    startTick("n1");
    var _ = close(List.of("n1"));
    cluster.stop("n2");
    var first = close(List.of("n3"));
    var second = close(List.of("n3"));

    assertStaysPending(CompletableFuture.anyOf(first, second), ofSeconds(3));

    mayFinish.complete(null);
    assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(LIMIT);
  }

  @Test
  void waitingMemberLeavesWhenTheMemberWithTheTickFails() {
    startTick("n1");
    var worker = close(List.of("n1"));
    cluster.stop("n2");
    var waiting = close(List.of("n3"));
    assertStaysPending(waiting, ofSeconds(3));

    cluster.member("n1").storeNode().close();

    assertThat(waiting).succeedsWithin(LIMIT);
    mayFinish.complete(null);
    assertThat(worker).succeedsWithin(LIMIT);
  }

  @Test
  void membersThatCloseOneAfterAnotherDoNotWaitForATickThatIsNotStopping() {
    startTick("n3");

    assertThat(close(List.of("n1"))).succeedsWithin(LIMIT);
    assertThat(close(List.of("n2"))).succeedsWithin(LIMIT);
  }

  @Test
  void idleJobsDelayNoMember() {
    List<String> all = List.of("n1", "n2", "n3");
    List<Singleton> jobs = all.stream().map(id -> job(id).start(_ -> {})).toList();
    awaitUntil(() -> jobs.stream().anyMatch(job -> job.statistics().finishedRuns() == 1));

    assertThat(close(all)).succeedsWithin(LIMIT);
  }

  private Singleton.Builder job(String member) {
    return Singleton.builder(cluster.member(member), LeaseSettings.of("billing", member, TTL))
        .every(ofHours(1))
        .clock(() -> Instant.EPOCH)
        .shutdownGrace(ofHours(1));
  }

  private void startTick(String member) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    job(member)
        .start(context -> {
          started.complete(null);
          mayFinish.join();
          aliveAtTheEnd.complete(context.checkAlive());
        });
    assertThat(started).succeedsWithin(LIMIT);
  }

  private void assertTickOutlastsItsTtl() {
    assertStaysPending(aliveAtTheEnd, TTL.plusSeconds(3));
    mayFinish.complete(null);
    assertThat(aliveAtTheEnd).succeedsWithin(LIMIT).isEqualTo(true);
  }

  private static void assertStaysPending(Future<?> future, Duration time) {
    await().during(time).atMost(time.plus(LIMIT)).failFast(future::isDone).until(() -> true);
  }

  private boolean serves(String member) {
    return cluster.member(member).health().toCompletableFuture().join().serves();
  }

  private static List<String> others(String member) {
    return Stream.of("n1", "n2", "n3").filter(id -> !id.equals(member)).toList();
  }

  private CompletableFuture<Void> close(List<String> members) {
    return CompletableFuture.allOf(
        members.stream()
            .map(cluster::member)
            .map(member -> CompletableFuture.runAsync(member::close, Thread.ofPlatform()::start))
            .toArray(CompletableFuture<?>[]::new));
  }
}
