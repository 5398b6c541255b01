package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static java.util.Objects.requireNonNull;

import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointRead;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointSave;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Outcome;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Files, forgeries and results that the checker's tests share. */
public final class Histories {

  private Histories() {}

  /** Returns a history that a real run has recorded. */
  static Path recorded(String name) throws URISyntaxException {
    return Path.of(requireNonNull(Histories.class.getResource(name + ".jsonl.gz")).toURI());
  }

  static Path write(Path directory, HistoryHeader header, List<HistoryEvent> events)
      throws IOException {
    Path file = directory.resolve("history.jsonl");
    try (HistoryWriter writer = HistoryWriter.create(file, header)) {
      events.forEach(writer::append);
    }
    return file;
  }

  static List<Lost> losses(List<HistoryEvent> events) {
    return events.stream().filter(Lost.class::isInstance).map(Lost.class::cast).toList();
  }

  /** Returns the events with a second report of a loss, which violates S6. */
  static List<HistoryEvent> reportAgain(List<HistoryEvent> events, Lost lost) {
    Lost again = Lost.of(lost.handle(), lost.at() + 1, lost.token(), lost.reason());
    return Stream.concat(events.stream(), Stream.of(again)).toList();
  }

  /** S15: the lease is abandoned at 0.1 s, and still held at 20 s and at 21 s. */
  static HistoryBuilder distantRejections() {
    return new HistoryBuilder()
        .failed(A, 50, 100, false)
        .refused(B, 20_000, 20_010)
        .refused(C, 21_000, 21_010);
  }

  /** S27: a save is acknowledged at 5 s, and missing from a read at 25 s. */
  static HistoryBuilder distantLostSave() {
    return new HistoryBuilder()
        .granted(A, 4_000, 4_010, 1)
        .and(new CheckpointSave(nanos(5_000), nanos(4_990), A, 1, 1, Outcome.OK))
        .released(A, 5_100, 5_110)
        .granted(B, 24_900, 24_910, 2)
        .and(new CheckpointRead(nanos(25_000), nanos(24_990), B, 2, 0, 0));
  }

  /** Returns the rule of each violation. */
  public static List<Rule> rules(Judgement judgement) {
    return judgement.verdict().violations().stream().map(Violation::rule).toList();
  }

  public static String text(Judgement judgement) {
    return text(judgement, false);
  }

  static String text(Judgement judgement, boolean safetyOnly) {
    StringWriter out = new StringWriter();
    judgement.print(new PrintWriter(out), safetyOnly);
    return out.toString();
  }
}
