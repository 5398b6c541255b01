package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseLost;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointRead;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointSave;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Guarded;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryReader;
import io.leasehold.harness.check.history.HistoryWriter;
import io.leasehold.harness.check.history.UnreadableHistoryException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A history survives a round trip through its file, and invalid files are rejected. */
class HistoryFileTest {

  private static final Handle A = new Handle("n1", 2, "ä \"quoted\"", "printer");
  private static final HistoryHeader HEADER = SimulatedRun.header(7);
  private static final List<HistoryEvent> ONE_OF_EACH =
      List.of(
          new Life(1, "n1", 2, Life.Step.START),
          Invoke.acquire(2, 1, A, 3_000, 500),
          Return.granted(3, 1, 77).handedAt(2),
          Invoke.release(4, 2, A),
          Return.failed(5, 2, false, "timed out"),
          Sample.of(A, 77, true, 6, 7),
          Sample.of(A, 0, false, 8, 9).and(Sample.of(A, 0, false, 10, 11)),
          new Lost(11, 12, A, 77, LeaseLost.Reason.TAKEN_OVER),
          new Fault(
              13, 1, true, "pause", List.of("n1"), Map.of("for", "12s"), true, false, "no such"),
          new Watched(14, "n2", 1, LeaseEvent.Kind.GRANTED, "printer", "a", "n1", 77),
          new Read(15, 14, A, 77),
          new Guarded(16, 15, "n1", 2, "counter", 77, true, 5),
          new Digest(17, 16, "n3", 1, 1_000, 15, 77, "c0ffee"),
          new Task(17, 18, 100, A, 77, Task.Moment.NOT_ALIVE),
          new CheckpointRead(18, 17, A, 77, 76, 4),
          new CheckpointSave(18, 17, A, 77, 5, HistoryEvent.Outcome.OK),
          new Mark(18, Mark.What.FAULTS_OVER));

  @TempDir Path folder;

  @Test
  void everyEventTypeSurvivesARoundTrip() throws Exception {
    Path file = write(HEADER, ONE_OF_EACH);
    List<HistoryEvent> read = new ArrayList<>();

    HistoryHeader header = HistoryReader.read(file, read::add);

    assertThat(header).isEqualTo(HEADER);
    assertThat(read).isEqualTo(ONE_OF_EACH);
    assertThat(ONE_OF_EACH.stream().map(Object::getClass).collect(Collectors.toSet()))
        .as("every kind of event is in this test")
        .isEqualTo(recordsOf(HistoryEvent.class).collect(Collectors.toSet()));
  }

  private static Stream<Class<?>> recordsOf(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(HistoryFileTest::recordsOf)
        : Stream.of(type);
  }

  @Test
  void truncatedLastLineOfAFragmentIsIgnored() throws Exception {
    Path part = folder.resolve("part.jsonl");
    try (HistoryWriter writer = HistoryWriter.fragment(part)) {
      ONE_OF_EACH.forEach(writer::append);
    }
    Files.writeString(part, "{\"type\":\"sample\",\"han", StandardOpenOption.APPEND);
    List<HistoryEvent> read = new ArrayList<>();

    HistoryReader.readFragment(part, read::add);

    assertThat(read).isEqualTo(ONE_OF_EACH);
  }

  @Test
  void truncatedHistoryIsRejected() throws Exception {
    Path file = write(HEADER, ONE_OF_EACH);
    Files.writeString(file, "{\"type\":\"sample\",\"han", StandardOpenOption.APPEND);

    assertThatThrownBy(() -> HistoryReader.read(file, _ -> {}))
        .isInstanceOf(UnreadableHistoryException.class)
        .hasMessage(file + ":" + (ONE_OF_EACH.size() + 2) + ": truncated line");
  }

  @Test
  void gzippedHistoryIsReadUnlessItIsTruncated() throws Exception {
    Path file = folder.resolve("history.jsonl.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      Files.copy(write(HEADER, ONE_OF_EACH), out);
    }
    List<HistoryEvent> read = new ArrayList<>();

    assertThat(HistoryReader.read(file, read::add)).isEqualTo(HEADER);
    assertThat(read).isEqualTo(ONE_OF_EACH);

    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 300));
    assertThatThrownBy(() -> HistoryReader.read(file, _ -> {}))
        .hasMessage(file + " is a truncated gzip file: copy it again");
  }

  @Test
  void parametersOfZeroSurviveARoundTrip() throws Exception {
    HistoryHeader header =
        HistoryHeader.of(0, "", List.of(), new HistoryHeader.Parameters(0, 0, 0, 0, 0));

    assertThat(HistoryReader.read(write(header, List.of()), _ -> {})).isEqualTo(header);
  }

  @Test
  void unknownFormatIsRejected() throws Exception {
    Path file = folder.resolve("history.jsonl");
    Files.writeString(file, "{\"format\":5,\"seed\":1,\"command\":\"x\",\"nodes\":[]}\n");

    assertThatThrownBy(() -> HistoryReader.read(file, _ -> {}))
        .isInstanceOf(UnreadableHistoryException.class)
        .hasMessageContaining("(unknown format 5; this version reads formats 1 to 4)");
  }

  @Test
  void invalidContentIsRejectedWithoutParserInternals() throws Exception {
    Path other = Files.writeString(folder.resolve("other"), "{\"drift\":\"x\",\"seed\":{}}\n");
    Path header = Files.writeString(folder.resolve("header"), "{\"format\":1,\"seed\":1}\n");
    Path line = write(HEADER, ONE_OF_EACH);
    Files.writeString(line, "{\"type\":\"quake\"}\n\n", StandardOpenOption.APPEND);
    Path bytes = Files.write(folder.resolve("bytes"), new byte[] {(byte) 0xff, (byte) 0xfe});

    for (Path file : List.of(other, header)) {
      assertThatThrownBy(() -> HistoryReader.read(file, _ -> {}))
          .hasMessage(file + ":1: invalid history header: pass the history.jsonl of a chaos run");
    }
    assertThatThrownBy(() -> HistoryReader.read(line, _ -> {}))
        .hasMessage(line + ":" + (ONE_OF_EACH.size() + 2) + ": invalid history line");
    assertThatThrownBy(() -> HistoryReader.read(bytes, _ -> {}))
        .hasMessage(bytes + " is not a text file: pass the history.jsonl of a chaos run");
  }

  @Test
  void emptyMissingAndPlainTextFilesAreRejected() throws Exception {
    Path empty = Files.createFile(folder.resolve("empty"));
    Path text = Files.writeString(folder.resolve("text"), "hello\n");
    Path missing = folder.resolve("missing");

    for (Path file : List.of(empty, text, missing)) {
      assertThatThrownBy(() -> HistoryReader.read(file, _ -> {}))
          .isInstanceOf(UnreadableHistoryException.class)
          .hasMessageContaining(file.getFileName().toString());
    }
  }

  @Test
  void verdictIsTheSameFromAFile() throws Exception {
    List<HistoryEvent> events = SimulatedRun.events(3, 20, 1);
    Path file = write(SimulatedRun.header(3), events);

    Verdict fromFile = HistoryChecker.check(file).verdict();

    assertThat(fromFile).isEqualTo(HistoryChecker.check(SimulatedRun.header(3), events).verdict());
  }

  private Path write(HistoryHeader header, List<HistoryEvent> events) throws IOException {
    Path file = folder.resolve("history.jsonl");
    try (HistoryWriter writer = HistoryWriter.create(file, header)) {
      events.forEach(writer::append);
    }
    return file;
  }
}
