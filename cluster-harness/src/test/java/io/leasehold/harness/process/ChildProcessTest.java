package io.leasehold.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "starts the POSIX program sh")
final class ChildProcessTest {

  @AutoClose private final Processes processes = new Processes(Duration.ofMinutes(1));

  private ChildProcess shell(String script) {
    return processes.start("child", Program.of("sh", "-c", script));
  }

  @Test
  void requestSkipsOtherOutputAndEveryRequestAfterTheExitFails() {
    ChildProcess child = shell("read line; echo noise; echo \"= got $line\"");

    assertThat(child.ask("one")).isEqualTo("got one");
    assertThatThrownBy(() -> child.ask("two")).hasMessage("child exited, during: two");
    assertThatThrownBy(() -> child.ask("three")).hasMessage("child exited, during: three");
  }

  @Test
  void closeKillsTheDescendantsToo() {
    ChildProcess child = shell("sleep 600 & echo started; wait");
    child.receive("started", Duration.ofMinutes(1));
    List<ProcessHandle> tree = child.tree();

    processes.close();

    await().until(() -> tree.stream().allMatch(process -> process.info().command().isEmpty()));
    assertThat(tree).hasSize(2);
  }
}
