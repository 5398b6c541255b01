package io.leasehold.raft.spring;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Several instances of an application that embeds a member, and Boot's own readiness state. */
@NullMarked
final class InstancesIT {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}

  private final List<Member> members = new ArrayList<>(FreeMembers.three());
  private final Map<String, ConfigurableApplicationContext> running = new HashMap<>();
  private int directories;

  @TempDir Path root;

  @AfterEach
  void stopAll() {
    running.values().forEach(ConfigurableApplicationContext::close);
  }

  @Test
  void instanceOnAnEmptyDirectoryIsNeverReadyUntilItIsAdded() {
    startCluster();
    stop("n3");

    start("n3");

    assertStays("n3", REFUSING_TRAFFIC);
    assertStays("n1", ACCEPTING_TRAFFIC);
    member("n1").admin().addMember(members.get(2)).toCompletableFuture().join();
    awaitState("n3", ACCEPTING_TRAFFIC);
  }

  @Test
  void instanceThatWasNeverAddedOrWasRemovedIsNotReady() {
    startCluster();
    members.add(FreeMembers.named("n4"));

    start("n4");
    assertStays("n4", REFUSING_TRAFFIC);

    member("n1").admin().removeMember("n3").toCompletableFuture().join();
    awaitState("n3", REFUSING_TRAFFIC);
  }

  @Test
  void waitingForPeersOrForAQuorumIsReady() {
    Path directory = start("n1");
    awaitState("n1", ACCEPTING_TRAFFIC);
    start("n2");
    awaitState("n2", ACCEPTING_TRAFFIC);
    start("n3");
    awaitServing();

    stop("n2");
    stop("n3");
    waiting().until(() -> member("n1").status().leader().isEmpty());
    assertStays("n1", ACCEPTING_TRAFFIC);

    stop("n1");
    start("n1", directory, "leasehold.bootstrap=false");
    awaitState("n1", ACCEPTING_TRAFFIC);
  }

  @Test
  void emptyMemberThatMayNotBootstrapIsNotReadyWhileItsPeersAreDown() {
    start("n1", root, "leasehold.bootstrap=false");
    waiting()
        .until(() -> member("n1").status().waitsFor().orElseThrow().contains("not yet reachable"));

    assertStays("n1", REFUSING_TRAFFIC);
  }

  @Test
  void applicationsOwnRefusalIsKept() {
    start("n1");
    awaitState("n1", ACCEPTING_TRAFFIC);

    AvailabilityChangeEvent.publish(context("n1"), REFUSING_TRAFFIC);

    assertThat(state("n1")).isEqualTo(REFUSING_TRAFFIC);
  }

  @ParameterizedTest
  @CsvSource({
    "defaults.enabled=false, leasehold.liveness=false, REFUSING_TRAFFIC",
    "leasehold.enabled=true, leasehold.readiness=false, ACCEPTING_TRAFFIC",
    "leasehold.enabled=false, leasehold.liveness=true, ACCEPTING_TRAFFIC",
    "leasehold.enabled=false, leasehold.readiness=true, REFUSING_TRAFFIC"
  })
  void emptyMemberThatMayNotBootstrapIsNotReadyUnlessTheCheckIsOff(
      String first, String second, ReadinessState expected) {
    members.subList(1, 3).clear();

    start(
        "n1",
        root,
        "leasehold.bootstrap=false",
        "management.health." + first,
        "management.health." + second);

    assertStays("n1", expected);
  }

  @Test
  void errorOfAFourthInstanceNamesARemedyThatWorks() {
    List<Integer> ports = Stream.generate(FreePorts::next).limit(3).toList();
    startCluster();
    Path fourth = root.resolve("n4");

    Throwable failure = catchThrowable(() -> start("n4", fourth));

    FailureAnalysis analysis =
        Objects.requireNonNull(new LeaseholdFailureAnalyzer().analyze(failure));
    assertThat(analysis.getDescription())
        .containsSubsequence(
            "[n1, n2, n3]: n4",
            "leasehold.client-port",
            "leasehold.role=auto",
            "leasehold.connect");
    assertThat(analysis.getAction()).isNull();
    for (int i = 0; i < 3; i++) {
      String id = members.get(i).id();
      stop(id);
      start(id, root.resolve(id + "-" + i), "leasehold.client-port=" + ports.get(i));
      awaitServing();
    }
    String seeds = ports.stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
    start("n4", fourth, "leasehold.role=auto", "leasehold.connect=" + seeds);
    LeaseSettings settings = LeaseSettings.of("work", "n4", Duration.ofMinutes(1));
    assertThat(context("n4").getBean(LeaseProvider.class).lease(settings).acquire())
        .succeedsWithin(Duration.ofMinutes(1))
        .isEqualTo(true);
    assertThat(state("n4")).isEqualTo(ACCEPTING_TRAFFIC);
  }

  private void startCluster() {
    members.forEach(member -> start(member.id()));
    awaitServing();
  }

  private void awaitServing() {
    for (Member member : members) {
      waiting().until(() -> member(member.id()).health().toCompletableFuture().join().serves());
    }
  }

  /** Starts an instance on a new directory, and returns that. */
  @CanIgnoreReturnValue
  private Path start(String id) {
    Path directory = root.resolve(id + "-" + directories++);
    start(id, directory);
    return directory;
  }

  private void start(String id, Path directory, String... properties) {
    running.put(
        id,
        new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE)
            .properties(properties)
            .properties(
                "leasehold.cluster=shop",
                "leasehold.id=" + id,
                "leasehold.members=" + Member.textOf(members),
                "leasehold.dir=" + directory,
                "spring.main.banner-mode=off")
            .run());
  }

  private void stop(String id) {
    context(id).close();
    running.remove(id);
  }

  private ConfigurableApplicationContext context(String id) {
    return Objects.requireNonNull(running.get(id));
  }

  private RaftLeases member(String id) {
    return context(id).getBean(RaftLeases.class);
  }

  private ReadinessState state(String id) {
    return context(id).getBean(ApplicationAvailability.class).getReadinessState();
  }

  private void awaitState(String id, ReadinessState expected) {
    waiting().untilAsserted(() -> assertThat(state(id)).isEqualTo(expected));
  }

  /** Fails at the first other state, because one successful probe lets a rollout continue. */
  private void assertStays(String id, ReadinessState expected) {
    waiting()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .during(Duration.ofMillis(1_500))
        .failFast(() -> assertThat(state(id)).as(id).isEqualTo(expected))
        .until(() -> true);
  }

  private static ConditionFactory waiting() {
    return await().dontCatchUncaughtExceptions().atMost(Duration.ofMinutes(1));
  }
}
