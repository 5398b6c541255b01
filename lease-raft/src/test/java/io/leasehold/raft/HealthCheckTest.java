package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The health that a node reports, and when the check probes the quorum. */
final class HealthCheckTest {

  private static final Duration LIMIT = Duration.ofMillis(1_500);

  private final VirtualTime time = new VirtualTime();
  private final List<CompletableFuture<String>> probes = new ArrayList<>();
  private StoreStatus status = with(Optional.of("n2"), Optional.empty(), Optional.empty());
  private StoreFigures figures = StoreFigures.NONE;
  private final HealthCheck check =
      new HealthCheck(() -> status, () -> figures, this::startProbe, time, LIMIT);

  private CompletableFuture<String> startProbe() {
    CompletableFuture<String> probe = new CompletableFuture<>();
    probes.add(probe);
    return probe;
  }

  private static StoreStatus with(
      Optional<String> leader, Optional<String> waitsFor, Optional<String> failure) {
    return with(leader, waitsFor, Optional.empty(), Map.of(), failure);
  }

  private static StoreStatus with(
      Optional<String> leader,
      Optional<String> waitsFor,
      Optional<String> warning,
      Map<String, String> memberWarnings,
      Optional<String> failure) {
    return new StoreStatus(
        "n1",
        StoreStatus.Role.FOLLOWER,
        leader,
        3,
        17,
        0,
        Member.parseAll("n1=127.0.0.1:7101,n2=127.0.0.1:7102,n3=127.0.0.1:7103"),
        List.of(),
        waitsFor,
        warning,
        memberWarnings,
        failure,
        false);
  }

  private static NodeHealth result(CompletionStage<NodeHealth> health) {
    assertThat(health.toCompletableFuture()).isDone();
    return health.toCompletableFuture().join();
  }

  /** Returns the result of a check whose quorum probe succeeds. */
  private NodeHealth checkWithQuorum() {
    CompletionStage<NodeHealth> health = check.run();
    probes.getLast().complete("free");
    return result(health);
  }

  private void assertNotServing(NodeHealth health, String reason) {
    assertThat(health.state()).isEqualTo(NodeHealth.State.NOT_SERVING);
    assertThat(health.serves()).isFalse();
    assertThat(health.reason()).isEqualTo(reason);
  }

  @Test
  void nodeThatStopsDuringTheCheckReportsItsFailure() {
    CompletionStage<NodeHealth> health = check.run();
    status = with(Optional.empty(), Optional.empty(), Optional.of("a thread has ended"));

    time.advance(LIMIT);

    assertThat(result(health).needsRestart()).isTrue();
    assertThat(result(health).reason()).contains("a thread has ended");
  }

  @Test
  void probeThatFailedToStartDoesNotBlockLaterChecks() {
    AtomicBoolean broken = new AtomicBoolean(true);
    HealthCheck failing =
        new HealthCheck(
            () -> status,
            () -> figures,
            () -> CompletableFuture.completedFuture("answer"),
            (delay, task) -> {
              if (broken.getAndSet(false)) {
                throw new InternalError("simulated");
              }
              return time.schedule(delay, task);
            },
            LIMIT);

    assertThat(failing.run()).isCompletedWithValueMatching(health -> !health.serves());
    assertThat(failing.run()).isCompletedWithValueMatching(NodeHealth::serves);
  }

  @Test
  void nodeIsReadyIfAQuorumResponds() {
    assertThat(checkWithQuorum())
        .isEqualTo(new NodeHealth(NodeHealth.State.READY, List.of(), status));
  }

  @Test
  void servingNodeWithLocalAndPeerWarningsIsDegraded() {
    status =
        with(
            Optional.of("n2"),
            Optional.empty(),
            Optional.of("the disk is slow"),
            Map.of("n3", "has not responded for 12 s: check its process"),
            Optional.empty());

    NodeHealth health = checkWithQuorum();

    assertThat(health.state()).isEqualTo(NodeHealth.State.DEGRADED);
    assertThat(health.serves()).isTrue();
    assertThat(health.needsRestart()).isFalse();
    assertThat(health.reason())
        .isEqualTo("the disk is slow; member n3 has not responded for 12 s: check its process");
  }

  @Test
  void knownCauseOfAnOutageSkipsTheQuorumProbe() {
    status =
        with(Optional.of("n2"), Optional.of("add it through another member"), Optional.empty());
    assertNotServing(
        result(check.run()), "this node is not serving yet: add it through another member");
    status = with(Optional.empty(), Optional.empty(), Optional.empty());
    assertNotServing(
        result(check.run()),
        "no leader is known: n1 is waiting for a majority of its 3 members; check that they are"
            + " running and reachable");
    status =
        with(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of("n2", "has not responded for 12 s: check its TLS files"),
            Optional.empty());
    assertThat(result(check.run()).reason())
        .startsWith("no leader is known: ")
        .endsWith("; member n2 has not responded for 12 s: check its TLS files");

    assertThat(probes).isEmpty();
  }

  @Test
  void onlyAPermanentlyFailedNodeNeedsARestart() {
    status = with(Optional.empty(), Optional.empty(), Optional.of("the disk is full"));
    NodeHealth ended = result(check.run());
    assertNotServing(ended, "this node has stopped serving: the disk is full");
    assertThat(ended.needsRestart()).isTrue();

    status = with(Optional.empty(), Optional.empty(), Optional.empty());
    assertThat(result(check.run()).needsRestart()).as("without a majority").isFalse();
  }

  /** Otherwise a liveness probe would restart the node forever. */
  @Test
  void removedMemberNeedsNoRestart() {
    StoreStatus ended =
        with(Optional.empty(), Optional.empty(), Optional.of("it is not a member any more"));
    status =
        new StoreStatus(
            ended.node(),
            ended.role(),
            ended.leader(),
            ended.term(),
            ended.appliedIndex(),
            ended.leaseTimeNanos(),
            ended.members(),
            ended.listeners(),
            ended.waitsFor(),
            ended.warning(),
            ended.memberWarnings(),
            ended.failure(),
            true);

    NodeHealth removed = result(check.run());

    assertNotServing(removed, "this node has stopped serving: it is not a member any more");
    assertThat(removed.needsRestart()).isFalse();
  }

  /** The node still knows a leader, or considers itself the leader. */
  @Test
  void partitionedNodeIsNotServing() {
    CompletionStage<NodeHealth> health = check.run();
    time.advance(LIMIT.minusNanos(1));
    assertThat(health.toCompletableFuture()).isNotDone();
    time.advance(Duration.ofNanos(1));

    assertNotServing(
        result(health),
        "no quorum responded within 1500 ms; check that a majority of the members is running and reachable");
  }

  @Test
  void probeFailureIsReportedAsTheReason() {
    CompletionStage<NodeHealth> health = check.run();
    probes.getFirst().completeExceptionally(new IllegalStateException("no response: overloaded"));

    assertNotServing(result(health), "no response: overloaded");
  }

  @Test
  void concurrentChecksShareOneProbe() {
    List<CompletionStage<NodeHealth>> checks = List.of(check.run(), check.run(), check.run());
    assertThat(probes).hasSize(1);
    probes.getFirst().complete("free");

    assertThat(checks).allSatisfy(health -> assertThat(result(health).serves()).isTrue());
    var _ = check.run();
    assertThat(probes).as("a later check starts a new probe").hasSize(2);
  }

  /** The node may have lost its leader while the probe was in flight. */
  @Test
  void statusIsReadAgainWhenTheProbeCompletes() {
    CompletionStage<NodeHealth> health = check.run();
    status = with(Optional.empty(), Optional.empty(), Optional.of("the node is closed"));
    probes.getFirst().complete("free");

    assertNotServing(result(health), "this node has stopped serving: the node is closed");
  }

  @Test
  void everyStateExceptReadyHasAReason() {
    assertThatThrownBy(() -> new NodeHealth(NodeHealth.State.DEGRADED, List.of(), status))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new NodeHealth(NodeHealth.State.READY, List.of("slow"), status))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private NodeHealth timedOut(long entriesBehind, Duration diskStall) {
    figures =
        new StoreFigures(
            entriesBehind,
            0,
            0,
            0,
            Duration.ZERO,
            0,
            Duration.ZERO,
            diskStall,
            StoreFigures.DiskUse.NOT_MEASURED);
    CompletionStage<NodeHealth> health = check.run();
    time.advance(LIMIT);
    return result(health);
  }

  @Test
  void timeoutNamesALocalCauseInsteadOfTheQuorum() {
    assertThat(timedOut(1, Duration.ofSeconds(1)).reason()).startsWith("this member's disk");
    assertThat(timedOut(1, Duration.ZERO).reason()).startsWith("this member lags");
    assertThat(timedOut(0, Duration.ofMillis(200)).reason()).startsWith("no quorum");
  }

  @Test
  void timeoutKeepsTheWarnings() {
    status =
        with(
            Optional.of("n2"),
            Optional.empty(),
            Optional.of("the disk is full"),
            Map.of("n2", "is silent"),
            Optional.empty());

    assertThat(timedOut(0, Duration.ZERO).reasons())
        .endsWith("the disk is full", "member n2 is silent");
  }
}
