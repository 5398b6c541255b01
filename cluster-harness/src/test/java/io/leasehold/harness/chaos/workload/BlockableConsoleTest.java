package io.leasehold.harness.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BlockableConsoleTest {

  @Test
  void writeWaitsWhileTheFileExistsAndLosesNothing(@TempDir Path directory) throws Exception {
    Path blocker = directory.resolve("blocker");
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    PrintStream console = new PrintStream(new BlockableConsole(written, blocker), true, UTF_8);
    console.print("first");

    Files.createFile(blocker);
    Thread writer = new Thread(() -> console.print(" second"));
    writer.start();
    writer.interrupt();
    await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);
    assertThat(written.toString(UTF_8)).isEqualTo("first");

    Files.delete(blocker);
    writer.join();
    assertThat(written.toString(UTF_8)).isEqualTo("first second");
  }
}
