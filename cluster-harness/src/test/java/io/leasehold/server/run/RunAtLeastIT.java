package io.leasehold.server.run;

import static io.leasehold.server.run.Runs.WAIT_LIMIT;
import static io.leasehold.server.run.Runs.await;
import static io.leasehold.server.run.Runs.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when {@code run --at-least} gives up its lease. */
@EnabledOnOs(OS.LINUX)
final class RunAtLeastIT extends RunTestBase {

  @ParameterizedTest
  @ValueSource(strings = {"--value=plain", "--permits=1"})
  void failedJobKeepsTheLeaseAndOthersSkipUntilItIsRevoked(String mode) throws Exception {
    CompletableFuture<Integer> first =
        runs.run(mode, "--wait=1m", "--at-least=1h", "sh", "-c", job(), directory.toString());
    awaitEndOfJob();
    String second = directory.resolve("second").toString();

    assertThat(runs.run(mode, "--at-least=1h", "--conflict-exit-code=0", "touch", second))
        .succeedsWithin(WAIT_LIMIT)
        .isEqualTo(0);
    assertThat(runs.err()).isEmpty();
    assertThat(runs.run(mode, "--at-least=1h", "--wait=100ms", "touch", second))
        .succeedsWithin(WAIT_LIMIT)
        .isEqualTo(75);
    assertThat(runs.err()).contains("the command was skipped").hasLineCount(1);
    assertThat(runs.run(mode, "--conflict-exit-code=0", "touch", second).join()).isZero();
    assertThat(runs.err()).contains("raise --wait").hasLineCount(2);
    assertThat(Path.of(second)).doesNotExist();
    assertThat(first).isNotDone();

    member.revoke(member.startingWith(runs.lease()).getFirst().name(), "run it again");

    assertThat(first).succeedsWithin(WAIT_LIMIT).isEqualTo(7);
    await().until(() -> member.startingWith(runs.lease()).isEmpty());
  }

  @Test
  void waiterRunsOnceTheDurationHasPassed() throws Exception {
    Lease blocker = member.hold(runs.lease());
    CompletableFuture<Integer> first =
        runs.run("--wait=1m", "--ttl=1h", "--at-least=2s", "sh", "-c", job(), directory.toString());
    awaitWaiters(1);
    CompletableFuture<Integer> second = runs.run("--wait=1m", "true");
    awaitWaiters(2);
    // Both are connected, so their start cannot use up the duration.
    long startNanos = System.nanoTime();

    blocker.release().toCompletableFuture().join();

    assertThat(second.join()).isZero();
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
    assertThat(first.join()).isEqualTo(7);
  }

  @Test
  void jobThatOutlastsTheDurationKeepsTheLeaseUntilItsProcessesAreGone() throws Exception {
    CompletableFuture<Integer> run =
        runs.run(runs.stubborn("--wait=1m --ttl=1h --at-least=100ms --kill-after=200ms"));
    List<ProcessHandle> tree = runs.awaitTree();
    assertThat(runs.run("--at-least=100ms", "--wait=1s", "true").join()).isEqualTo(75);
    var survivors = member.survivorsAtHandOver(runs.lease(), tree);

    tree.get(2).destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.join()).as("its background jobs were stopped").isEqualTo(124);
  }

  @Test
  void commandThatCannotStartReleasesImmediately() {
    assertThat(runs.run("--wait=1m", "--at-least=1h", directory.resolve("missing").toString()))
        .succeedsWithin(WAIT_LIMIT)
        .isEqualTo(127);
    assertThat(member.status(runs.lease())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"TERM,143,true", "TERM,143,false", "KILL,137,true"})
  void storeKeepsTheLeaseOfARunThatIsStopped(String signal, int code, boolean afterTheJob)
      throws Exception {
    Process run;
    if (afterTheJob) {
      run = runs.spawn("--at-least=1h", "sh", "-c", job(), directory.toString());
      awaitEndOfJob();
    } else {
      run = runs.spawn(runs.stubborn("--at-least=1h --kill-after=200ms"));
      runs.awaitTree();
    }

    send(run.pid(), signal);

    assertThat(run.onExit()).succeedsWithin(WAIT_LIMIT);
    assertThat(run.exitValue()).isEqualTo(code);
    assertThat(member.status(runs.lease()).map(LeaseStatus::ttl)).contains(Duration.ofHours(1));
  }

  /** Returns a script that records its process id in the directory {@code $0}, and fails. */
  private static String job() {
    return "cd \"$0\"; echo $$ > next; mv next pid; exit 7";
  }

  private void awaitWaiters(int count) {
    await().until(() -> member.status(runs.lease()).orElseThrow().waiters() == count);
  }

  private void awaitEndOfJob() throws Exception {
    Path file = directory.resolve("pid");
    await().until(() -> Files.exists(file));
    long pid = Long.parseLong(Files.readString(file).strip());
    await().until(() -> ProcessHandle.of(pid).isEmpty());
  }
}
