package io.leasehold.server.run;

import static io.leasehold.server.run.Runs.NEW_GROUP;
import static io.leasehold.server.run.Runs.WAIT_LIMIT;
import static io.leasehold.server.run.Runs.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tracks real processes, without a lease. */
@EnabledOnOs(OS.LINUX)
final class ProcessTreeIT {

  @TempDir Path directory;
  private final StringWriter err = new StringWriter();

  @Test
  void treeIsStillShuttingDownWhileAChildOutlivesItsSignalledShell() throws Exception {
    String script =
        """
        perl -e '$| = 1; $SIG{HUP} = sub {}; print "ready\\n"; sleep 1 while 1'
        echo unreachable
        """;
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", script).redirectOutput(directory.resolve("out").toFile());
    try (ProcessTree tree = ProcessTree.start(shell, NEW_GROUP, () -> WAIT_LIMIT, err::write)) {
      await().untilAsserted(() -> assertThat(directory.resolve("out")).hasContent("ready"));

      tree.deliver(new Signal("HUP", 1), false);

      await()
          .until(() -> {
            tree.poll();
            return tree.hasExited();
          });
      assertThat(tree.isShuttingDown()).isTrue();
    }
  }

  /**
   * A slow scan of the process table would delay signal delivery. The test counts reads, because
   * elapsed time is unreliable.
   */
  @Test
  void trackingDoesNotScanAllProcessesForEachOrphan() throws Exception {
    String script = "for i in $(seq 200); do sleep 120 & done";
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", script);
    try (ProcessTree tree = ProcessTree.start(shell, List.of(), () -> WAIT_LIMIT, err::write)) {
      await()
          .until(() -> {
            tree.poll();
            return tree.hasExited();
          });
      assertThat(tree.isGone()).isFalse();
      long processes = ProcessHandle.allProcesses().count();
      long before = readsOfThisThread();

      tree.track();

      assertThat(readsOfThisThread() - before).isLessThan(50 * processes);
    }
  }

  /**
   * The test calls neither {@code poll} nor {@code track} at first, like a supervisor that is busy
   * scanning processes.
   */
  @Test
  void watchdogFollowsRenewalsWhileTheSupervisorIsBusy() throws Exception {
    AtomicReference<Duration> timeLeft = new AtomicReference<>(Duration.ofSeconds(2));
    // The job clears the resource limit and the environment variable that mark its processes, so
    // the watchdog can find it only in the list of known processes.
    ProcessBuilder job =
        new ProcessBuilder("prlimit", "--locks=unlimited", "env", "-i", "sleep", "120");
    try (ProcessTree tree = ProcessTree.start(job, List.of(), timeLeft::get, err::write)) {
      await()
          .during(Duration.ofSeconds(3))
          .failFast(tree::wasKilledByWatchdog)
          .until(() -> !tree.wasKilledByWatchdog());

      timeLeft.set(Duration.ZERO);

      await()
          .until(() -> {
            tree.poll();
            return tree.hasExited();
          });
      assertThat(tree.wasKilledByWatchdog()).isTrue();
      assertThat(tree.exitCode()).isEqualTo(137);
    }
  }

  private static long readsOfThisThread() {
    String reads = ProcFs.field(ProcFs.read(Path.of("/proc/thread-self/io")), "syscr");
    assumeTrue(!reads.isEmpty(), "I/O accounting is not available");
    return Long.parseLong(reads);
  }
}
