package io.leasehold.harness.chaos;

import static io.leasehold.harness.TestPrograms.testClass;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.chaos.Network.Undo;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Thread dumps and the end of a locked log, with a JVM that imitates the workload. */
final class ChaosNodeIT {

  @TempDir private Path directory;

  private final StringWriter output = new StringWriter();
  private Network network;
  private RunLog log;
  private ChaosNode node;

  /** Responds to one request, and then hangs until its input is closed. */
  static final class HangingMain {
    private HangingMain() {}

    public static void main(String[] arguments) throws IOException {
      System.out.println("@hello " + ProcessHandle.current().pid() + " 0");
      System.out.println("@ready");
      BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      System.out.println("@" + requests.readLine() + " true");
      requests.transferTo(Writer.nullWriter());
    }
  }

  @BeforeEach
  void start() throws IOException {
    Duration minute = Duration.ofMinutes(1);
    ChaosSettings settings =
        new ChaosSettings(
            1,
            minute,
            Set.of(),
            Schedule.SERIAL,
            NetworkKind.LOCAL,
            minute,
            1,
            0,
            false,
            false,
            false,
            false,
            1,
            minute,
            Duration.ZERO,
            0,
            "",
            directory);
    network = LoopbackNetwork.open(List.of("n1"), List.of(), false, "a test");
    log = new RunLog(directory.resolve("history"), System::nanoTime, new PrintWriter(output));

    RunEnvironment env =
        new RunEnvironment(
            settings,
            directory,
            network,
            new MovedAddresses(List::of, minute, log),
            Shims.compile(directory),
            TimeNamespaces.probe(),
            log,
            () -> testClass(HangingMain.class),
            directory);
    node = new ChaosNode(new NodeLaunch("n1", 0, 1, NodeDisk.folder(directory), env));
    node.start();
    await().atMost(minute).until(node::isServingCommands);
  }

  @AfterEach
  void stop() throws IOException {
    node.killAndWait();
    network.close();
    log.close();
  }

  @Test
  void nodeThatHangsOnALockedLogIsDumpedAndRestarted() throws Exception {
    node.lockLog().undo();

    assertDumped("does not respond");
    assertThat(node.parts()).hasSize(2);
    assertThat(node.hasLockedLog()).isFalse();
  }

  @Test
  void nodeThatDoesNotExitIsDumped() throws Exception {
    node.close();
    node.start();

    assertDumped("has not exited");
  }

  @Test
  void ordinaryKillSavesNoDump() throws Exception {
    node.kill();
    node.start();

    assertThat(output.toString()).doesNotContain("thread dump");
  }

  @Test
  void endOfALockedLogSparesALaterProcess() throws Exception {
    Undo locked = node.lockLog();
    node.kill();
    node.start();

    locked.undo();

    assertThat(node.parts()).hasSize(2);
  }

  private void assertDumped(String symptom) {
    Path dump = directory.resolve("n1-1.threads.txt");
    assertThat(output.toString()).contains("n1 " + symptom + "; its thread dump is in " + dump);
    assertThat(dump).content(UTF_8).contains("HangingMain.main").doesNotContain("(truncated)");
  }
}
