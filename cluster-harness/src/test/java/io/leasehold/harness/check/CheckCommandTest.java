package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The command's exit codes and output. */
class CheckCommandTest {

  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void goodHistoryExitsWithZero() throws Exception {
    int code = check(write(SimulatedRun.events(1, 20, 1)));

    assertThat(code).isZero();
    assertThat(out.toString())
        .contains("all checks passed")
        .contains("S1 ")
        .containsPattern("S16 .*no separate check");
  }

  @Test
  void violationExitsWithOneAndPrintsTheOperations() throws Exception {
    List<HistoryEvent> events = SimulatedRun.events(1, 20, 1);
    Lost lost = Histories.losses(events).getFirst();

    int code = check(write(Histories.reportAgain(events, lost)));

    assertThat(code).isEqualTo(1);
    assertThat(out.toString())
        .contains("FAILED: S6")
        .contains("granted token " + lost.token())
        .contains("reported again");
  }

  @Test
  void exceededTimeBoundExitsWithZeroOnlyWithSafetyOnly() throws Exception {
    Path file =
        write(
            List.of(new Mark(1, Mark.What.FAULTS_OVER), new Mark(60_000_000_000L, Mark.What.END)));

    assertThat(check(file)).isEqualTo(1);
    assertThat(execute("--safety-only", file.toString())).isZero();
  }

  @Test
  void unreadableHistoryExitsWithTwoAndAOneLineError() throws Exception {
    Path file = Files.writeString(folder.resolve("notes.txt"), "no history\n");

    assertThat(check(file)).isEqualTo(2);
    assertThat(err.toString().lines()).hasSize(1);
    assertThat(err.toString()).contains("notes.txt:1");
  }

  @Test
  void missingArgumentExitsWithTwo() {
    assertThat(check()).isEqualTo(2);
  }

  private int check(Path... files) {
    return execute(Stream.of(files).map(Path::toString).toArray(String[]::new));
  }

  private int execute(String... arguments) {
    CommandLine command = new CommandLine(new CheckCommand());
    command.setOut(new PrintWriter(out, true));
    command.setErr(new PrintWriter(err, true));
    return command.execute(arguments);
  }

  private Path write(List<HistoryEvent> events) throws IOException {
    return Histories.write(folder, SimulatedRun.header(1), events);
  }
}
