package io.leasehold.harness.chaos;

import static io.leasehold.harness.TestPrograms.leasehold;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.Histories;
import io.leasehold.harness.check.HistoryChecker;
import io.leasehold.harness.check.Judgement;
import io.leasehold.harness.process.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A terminated run keeps its partial history, prints the path and deletes its temporary files. */
@Tag("chaos")
@Isolated
class ChaosAbortIT {

  @TempDir Path folder;

  @Test
  void terminatedRunLeavesACheckablePartialHistory() throws Exception {
    Path report = folder.resolve("report");
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    List<String> output = new ArrayList<>();

    Process chaos = start(report, temporary);
    try (BufferedReader out = chaos.inputReader(StandardCharsets.UTF_8)) {
      // Read until EOF, because the assertions need the output that follows the signal.
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        output.add(line);
        System.out.println(line);
        if (line.contains("  kill n") && !line.endsWith("ended") && hasConnected(report)) {
          chaos.toHandle().destroy(); // Process.destroy would close its output, too.
        }
      }
      assertThat(chaos.waitFor()).isEqualTo(128 + 15);
    } finally {
      chaos.destroyForcibly();
    }

    assertThat(output)
        .contains("history  " + report.resolve("history.jsonl"), "logs     " + report)
        .anyMatch(line -> line.startsWith("interrupted: run check"));
    assertThat(output).anyMatch(line -> line.contains("clients are behind a balancer"));
    assertThat(hasConnected(report)).isTrue();
    assertThat(report.resolve("n1.log")).exists();
    Judgement judgement = HistoryChecker.check(report.resolve("history.jsonl"));

    assertThat(judgement.verdict().violations())
        .withFailMessage(() -> Histories.text(judgement))
        .isEmpty();
    assertThat(judgement.verdict().totals().granted()).isPositive();
    assertThat(leftIn(temporary)).isEmpty();
  }

  /** Whether a client has reached a member through the balancer. */
  private static boolean hasConnected(Path report) throws IOException {
    return Files.readString(report.resolve("c1.log"), StandardCharsets.ISO_8859_1)
        .contains("is connected to member");
  }

  private static Process start(Path report, Path temporary) throws IOException {
    Program chaos =
        leasehold("chaos", "--duration=10m", "--faults=kill", "--balancer", "--report=" + report);
    return chaos
        .options("-Djava.io.tmpdir=" + temporary)
        .builder()
        .redirectErrorStream(true)
        .start();
  }

  private static List<Path> leftIn(Path temporary) throws IOException {
    try (Stream<Path> left = Files.list(temporary)) {
      return left.filter(path -> path.getFileName().toString().startsWith("leasehold")).toList();
    }
  }
}
