package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Application.Task;
import io.leasehold.testing.ReleasedRecipes;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Workers and singletons of release 3 (f9b15d6), on the nodes named "old…", beside current ones.
 */
final class MixedVersionsTest {

  private static final Application OLD =
      ReleasedRecipes.load("f9b15d6", Application.class, LinkedApplication.class);
  private static final Application NEW = new LinkedApplication();

  private record Run(String node, Task task) {}

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, Runnable> shutdowns = new HashMap<>();
  private final Map<Integer, Run> latest = new HashMap<>();
  private final Set<String> crashed = new HashSet<>();
  private final List<Run> overlaps = new ArrayList<>();
  private int count = 12;
  private String failing = "";

  private void join(String... nodes) {
    for (String node : nodes) {
      join(node, node, time);
    }
  }

  private void join(String node, String owner, Timer timer) {
    start(node, owner, timer);
    advance(1);
  }

  private void start(String node, String owner, Timer timer) {
    Application version = node.startsWith("old") ? OLD : NEW;
    shutdowns.put(
        node,
        version.start(
            cluster.node(node),
            Group.settings(owner),
            count,
            timer,
            random,
            task -> started(new Run(node, task))));
  }

  private void leave(String node) {
    shutdowns.remove(node).run();
    advance(1);
  }

  private void started(Run run) {
    Run previous = latest.put(run.task.work(), run);
    if (previous != null && (isRunning(previous) || previous.task.token() >= run.task.token())) {
      overlaps.add(run);
    }
    if (run.node.equals(failing)) {
      var unused =
          time.schedule(
              Duration.ofSeconds(3),
              () -> run.task.ended().completeExceptionally(new IOException("injected")));
    }
  }

  private boolean isRunning(Run run) {
    return !run.task.ended().isDone() && !crashed.contains(run.node);
  }

  private void advance(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  private void assertAllRunOn(String... nodes) {
    assertThat(latest.values())
        .hasSize(count + 1)
        .allMatch(run -> isRunning(run) && run.task.held().getAsBoolean())
        .map(Run::node)
        .containsOnly(nodes);
  }

  private void assertBalanced() {
    assertAllRunOn(shutdowns.keySet().toArray(String[]::new));
    for (String node : shutdowns.keySet()) {
      assertThat(latest.values())
          .filteredOn(run -> run.node.equals(node) && run.task.work() != Application.SINGLETON)
          .hasSize(count / shutdowns.size());
    }
  }

  @AfterEach
  void close() {
    shutdowns.values().forEach(Runnable::run);
    advance(1);
    cluster.close();
    assertThat(overlaps).isEmpty();
    assertThat(OLD.recipes()).isNotSameAs(NEW.recipes());
  }

  @ParameterizedTest
  @CsvSource({"old, new", "new, old"})
  void deploymentAndRollbackStayBalanced(String from, String to) {
    join(from + 0, from + 1, from + 2);
    for (int i = 0; i < 3; i++) {
      join(to + i);
      assertBalanced();
      leave(from + i);
      assertBalanced();
    }
  }

  @ParameterizedTest
  @CsvSource({"old, new", "new, old"})
  void largeGroupStartsTogetherWithoutMoves(String first, String second) {
    count = 1_800;
    for (int i = 0; i < 30; i++) {
      String node = (i % 2 == 0 ? first : second) + i;
      start(node, node, time);
    }
    advance(1);
    assertBalanced();
    List<Run> started = List.copyOf(latest.values());
    advance(5);
    assertThat(started).allMatch(this::isRunning);
  }

  @Test
  void workersWithTheSameOwnerRunAllPartitionsAndEventuallyBalance() {
    for (String node : List.of("new0", "old0", "new1", "old1")) {
      join(node, "same", time);
      assertThat(latest.values()).allMatch(this::isRunning);
    }
    advance(25);
    assertBalanced();
  }

  @Test
  void oldWorkersTakeOverFromAFailingNewOneAndGiveItsShareBack() {
    failing = "new-bad";
    join("new-bad", "old0", "old1", "new0");
    advance(30);
    assertAllRunOn("old0", "old1", "new0");

    failing = "";
    advance(60);
    assertBalanced();
  }

  @Test
  void failingOldWorkerKeepsOnlyItsOwnShare() {
    failing = "old-bad";
    join("old-bad", "old0", "new0");
    advance(60);

    assertThat(latest.values())
        .filteredOn(run -> !run.node.equals(failing))
        .hasSize(8 + 1)
        .allMatch(this::isRunning);
  }

  @Test
  void newWorkerAdoptsTheShareOfAnIdleOldOne() {
    join("old0", "new0");
    join("old-idle", "idle", (delay, task) -> () -> {});
    advance(25);

    assertAllRunOn("old0", "new0");
    cluster.crash("old-idle");
  }

  @Test
  void newWorkersKeepAllPartitionsWhileAnOldWorkerCrashLoops() {
    join("new0", "new1");
    for (int i = 0; i < 20; i++) {
      join("old" + i, "crasher", time);
      crashed.add("old" + i);
      cluster.crash("old" + i);
      advance(2);
    }
    assertAllRunOn("new0", "new1");
  }
}
