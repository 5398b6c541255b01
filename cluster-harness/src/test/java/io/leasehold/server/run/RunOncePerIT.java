package io.leasehold.server.run;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
final class RunOncePerIT extends RunTestBase {

  private static final String DAILY = "--once-per=24h";

  @BeforeEach
  void stayWithinOneDay() {
    Ticks days = new Ticks("any", ofDays(1), Duration.ZERO);
    await()
        .atMost(ofMinutes(3))
        .until(() -> days.at(Instant.now()) == days.at(Instant.now().plusSeconds(120)));
  }

  @Test
  void failedJobFreesItsLeaseButIsNotRepeated() {
    assertThat(runs.run(DAILY, "sh", "-c", "exit 7").join()).isEqualTo(7);
    assertThat(member.status(runs.lease())).isEmpty();

    assertThat(runs.run(DAILY, "--conflict-exit-code=0", "false").join()).isZero();
    assertThat(runs.err()).isEmpty();
    assertThat(runs.run(DAILY, "true").join()).isEqualTo(75);
    assertThat(runs.err()).contains("already used for the tick of", "T00:00:00Z").hasLineCount(1);
  }

  @Test
  void signalReportsTheCancelledTick() throws Exception {
    Process run = runs.spawn(runs.stubborn(DAILY + " --kill-after=100ms"));
    runs.awaitTree();
    run.destroy();

    assertThat(run.waitFor()).isEqualTo(143);
    assertThat(directory.resolve("err"))
        .content()
        .contains("SIGTERM", "T00:00:00Z is not repeated")
        .hasLineCount(1);
  }

  @Test
  void lossReportsTheCancelledTick() throws Exception {
    CompletableFuture<Integer> run = runs.run(runs.stubborn(DAILY));
    runs.awaitTree();
    member.revoke(runs.lease(), "hung");

    assertThat(run.join()).isEqualTo(76);
    assertThat(runs.err()).contains("was lost", "T00:00:00Z is not repeated").hasLineCount(1);
  }

  @Test
  void onlyOneOfTwoWaitersRuns() {
    Lease blocker = member.hold(runs.lease());
    var waiters =
        List.of(runs.run(DAILY, "--wait=1m", "true"), runs.run(DAILY, "--wait=1m", "true"));
    Runs.await().until(() -> member.status(runs.lease()).orElseThrow().waiters() == 2);
    blocker.release().toCompletableFuture().join();

    assertThat(waiters).map(CompletableFuture::join).containsExactlyInAnyOrder(0, 75);
  }

  @Test
  void commandThatCannotStartLeavesTheTick() {
    assertThat(runs.run(DAILY, directory.resolve("missing").toString()).join()).isEqualTo(127);
    assertThat(runs.run(DAILY, "true").join()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "999ms, --wait=0s, must be 1s to 24h",
    "25h, --wait=0s, 1m suits any crontab line",
    "1m, --permits=2, combined with --permits",
    "60, --wait=0s, written like 3s or 1m",
    "1m, --at-least=1s, combined with --at-least"
  })
  void badOptionsAreUsageErrors(String period, String other, String message) {
    assertThat(runs.run("--once-per=" + period, other, "true").join()).isEqualTo(2);
    assertThat(runs.err()).contains(message);
  }
}
