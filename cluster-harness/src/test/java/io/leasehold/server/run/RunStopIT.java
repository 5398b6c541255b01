package io.leasehold.server.run;

import static io.leasehold.server.run.Runs.CURRENT_JDK;
import static io.leasehold.server.run.Runs.await;
import static io.leasehold.server.run.Runs.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code run} stops all processes of a real command before the next holder starts. */
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(OrderAnnotation.class)
final class RunStopIT extends RunTestBase {

  /**
   * A {@code run} whose cluster is unreachable. It starts before all tests, so that its connection
   * attempts time out while the other tests run.
   */
  private static EarlyRun early;

  private record EarlyRun(int port, Runs runs, CompletableFuture<Integer> exitCode) {}

  @BeforeAll
  static void startEarlyRun(@TempDir Path directory) {
    int latePort = FreePorts.find(1).getFirst();
    Runs runs = new Runs(latePort, directory);
    early = new EarlyRun(latePort, runs, runs.run(runs.stubborn("--wait=5m --ttl=2s")));
  }

  @AfterAll
  static void stopEarlyRun() {
    early.runs().close();
  }

  @Test
  void revocationStopsEveryProcessBeforeTheHandOver() throws Exception {
    CompletableFuture<Integer> run = runs.run(runs.stubborn("--ttl=5s"));
    List<ProcessHandle> tree = runs.awaitTree();
    Path second = directory.resolve("second");
    assertThat(runs.run("--wait=100ms", "--", "touch", second.toString()).join()).isEqualTo(75);
    assertThat(second).doesNotExist();
    var survivors = member.survivorsAtHandOver(runs.lease(), tree);

    member.revoke(runs.lease(), "maintenance");

    assertThat(survivors.join()).isEmpty();
    assertThat(run.join()).isEqualTo(76);
    assertThat(directory.resolve("terminated")).exists();
    assertThat(runs.err()).contains("held by another owner", "was lost", "maintenance");
  }

  @Test
  void leftoverProcessesAreStoppedBeforeTheRelease() throws Exception {
    CompletableFuture<Integer> run = runs.run(runs.stubborn("--kill-after=200ms"));
    List<ProcessHandle> tree = runs.awaitTree();
    var survivors = member.survivorsAtHandOver(runs.lease(), tree);

    tree.get(2).destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.join()).isEqualTo(124);
    assertThat(runs.err()).contains("stopped background jobs", "200ms", "`wait`");
    assertThat(runs.err()).contains("(pid " + tree.get(1).pid() + ")");
    assertThat(runs.err()).as("the daemon").doesNotContain("(pid " + tree.get(0).pid() + ")");
  }

  /** Runs a script that kills its watchdog and waits, which leaves the watchdog's child running. */
  private int runWithWatchdog(String prefix, String cleanUp) {
    String script =
        """
        cd "$0"
        (%s sh -c 'echo $$ > pid; exec sleep 987'; kill $$) 2> /dev/null & watchdog=$!
        until [ -s pid ] && grep -q sleep /proc/$(cat pid)/comm; do sleep 0.01; done
        kill $watchdog; wait
        """
                .formatted(prefix)
            + cleanUp;
    return runs.run("--kill-after=1s", "--", "sh", "-c", script, directory.toString()).join();
  }

  @Test
  void leftoverOfAWatchdogIsNamedWithoutItsArguments() throws Exception {
    assertThat(runWithWatchdog("", "")).isEqualTo(124);

    String pid = Files.readString(directory.resolve("pid")).strip();
    assertThat(runs.err())
        .contains("exited: \"sleep\" (pid " + pid + ");", "kill that process itself", "`setsid`")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({"setsid,''", "'',kill $(cat pid)"})
  void remediesForTheLeftoverOfAWatchdogWork(String prefix, String cleanUp) {
    assertThat(runWithWatchdog(prefix, cleanUp)).isZero();
    assertThat(runs.err()).isEmpty();
  }

  @Test
  void manyBackgroundJobsAreCounted() {
    String script = "for i in 1 2 3 4 5 6 7; do sleep 120 & done";

    assertThat(runs.run("--kill-after=100ms", "--", "sh", "-c", script).join()).isEqualTo(124);
    assertThat(runs.err()).containsPattern("exited: ([^,]+ \\(pid \\d+\\),? ){5}and 2 more;");
  }

  @Test
  void backgroundJobsFinishUnderTheLease() throws Exception {
    String script =
        """
        cd "$0"
        job() {
          while kill -0 $$ 2> /dev/null; do sleep 0.01; done
          sleep 1; : > $1.started
          until [ -e go ]; do sleep 0.01; done
          : > $1.done
        }
        job a & job b &
        """;
    var run = runs.run("--kill-after=1m", "--", "sh", "-c", script, directory.toString());
    await().until(() -> run.isDone() || Files.exists(directory.resolve("a.started")));
    assertThat(member.status(runs.lease())).isPresent();

    Files.createFile(directory.resolve("go"));

    assertThat(run.join()).isZero();
    assertThat(directory.resolve("a.done")).exists();
    assertThat(directory.resolve("b.done")).exists();
    assertThat(runs.err()).isEmpty();
  }

  @Test
  void failedCommandKeepsItsExitCodeWhenItsBackgroundJobIsStopped() {
    var run = runs.run("--kill-after=100ms", "--", "sh", "-c", "sleep 120 & exit 3");

    assertThat(run.join()).isEqualTo(3);
    assertThat(runs.err()).contains("stopped background jobs");
  }

  @Test
  void daemonIsStoppedWithoutAWaitOrAFailure() throws Exception {
    String script =
        """
        cd "$0"
        setsid sh -c 'echo $$ > pid; exec sleep 600' &
        until [ -s pid ]; do sleep 0.01; done
        """;

    assertThat(runs.run("--kill-after=1h", "--", "sh", "-c", script, directory.toString()))
        .succeedsWithin(Runs.WAIT_LIMIT)
        .isEqualTo(0);

    long daemon = Long.parseLong(Files.readString(directory.resolve("pid")).strip());
    assertThat(ProcessHandle.of(daemon).filter(ProcFs::isRunning)).isEmpty();
    assertThat(runs.err()).isEmpty();
  }

  @Test
  void sigtermStopsEveryProcessAndThenReleases() throws Exception {
    Process run = runs.spawn(runs.stubborn("--kill-after=200ms --ttl=1h"));
    var survivors = member.survivorsAtHandOver(runs.lease(), runs.awaitTree());

    run.destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.waitFor()).isEqualTo(143);
    assertThat(directory.resolve("terminated")).exists();
  }

  @Test
  void sigkillToTheGroupStopsEveryProcessAndLeavesTheLeaseToExpire() throws Exception {
    Process run = runs.spawn(runs.stubborn("--ttl=1h"));
    List<ProcessHandle> tree = runs.awaitTree();

    send(-run.pid(), "KILL");

    await().until(() -> tree.stream().noneMatch(ProcFs::isRunning));
    assertThat(member.status(runs.lease())).isPresent();
  }

  @Test
  void watchdogIgnoresExportedShellOptionsWhereShIsBash() throws Exception {
    String script = "mount --bind /bin/bash /bin/sh && exec env SHELLOPTS=errexit \"$@\"";
    List<String> launcher = List.of("unshare", "-Urm", "sh", "-c", script, "sh");
    assumeTrue(
        Program.of(launcher, "true").run().exitCode() == 0, "user namespaces are not available");
    Process run = runs.spawn(launcher, CURRENT_JDK, runs.stubborn("--ttl=1h"));
    List<ProcessHandle> tree = runs.awaitTree();

    run.destroyForcibly();

    await().until(() -> tree.stream().noneMatch(ProcFs::isRunning));
  }

  @Test
  void pausedRunHasItsProcessesKilledBeforeTheHandOver() throws Exception {
    Process run = runs.spawn(runs.stubborn("--ttl=3s"));
    List<ProcessHandle> tree = runs.awaitTree();

    send(run.pid(), "STOP");

    assertThat(member.survivorsAtHandOver(runs.lease(), tree).join()).isEmpty();
    send(run.pid(), "CONT");
    assertThat(run.waitFor()).isEqualTo(76);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void unreachableClusterIsRetriedWhileWaitingButStopsARunningCommand() throws Exception {
    await().until(() -> early.runs().err().contains("retrying"));
    List<ProcessHandle> tree;
    try (RunMember late = new RunMember(directory, early.port())) {
      tree = early.runs().awaitTree();
      assertThat(late.status(early.runs().lease())).isPresent();
    }

    assertThat(early.exitCode().get(1, TimeUnit.MINUTES)).isEqualTo(76);
    assertThat(tree).noneMatch(ProcFs::isRunning);
  }
}
