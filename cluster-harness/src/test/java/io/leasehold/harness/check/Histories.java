package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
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
