package io.leasehold.harness.check;

import io.leasehold.harness.check.history.UnreadableHistoryException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Prints a verdict's violations with their evidence, those of safety first. */
final class ViolationText {

  private static final int SHOWN_PER_RULE = 5;
  private static final int TIMELINES = 3;
  private static final int FIRST_LINES = 500;
  private static final int FURTHER_LINES = 100;

  private final History history;
  private final Verdict verdict;
  private final EventSource events;

  ViolationText(History history, Verdict verdict, EventSource events) {
    this.history = history;
    this.verdict = verdict;
    this.events = events;
  }

  /**
   * Prints the violations, some with a {@link Timeline}.
   *
   * @param withExcerpt whether to end with an {@link Excerpt} for the first violation
   */
  void print(PrintWriter out, boolean withExcerpt) {
    if (verdict.holds()) {
      return;
    }
    // Every rule's first violation tells more than another rule's second.
    List<Violation> detailed =
        verdict.violations().stream()
            .sorted(
                Comparator.comparing((Violation found) -> found.rule().isTimeBound())
                    .thenComparingInt(found -> of(found.rule()).indexOf(found)))
            .limit(TIMELINES)
            .toList();
    Violation first = detailed.getFirst();
    Map<Violation, Set<String>> subjects;
    Map<Violation, Timeline> timelines = new HashMap<>();
    try {
      subjects = Subjects.of(detailed, events);
      subjects.forEach((found, names) -> {
        int lines = found.equals(first) ? FIRST_LINES : FURTHER_LINES;
        timelines.put(found, new Timeline(history, found, names, lines));
      });
      events.forEach(event -> timelines.values().forEach(timeline -> timeline.add(event)));
    } catch (UnreadableHistoryException e) {
      printAll(out, Map.of());
      out.printf("%nThe events around the violations are missing: %s%n", e.getMessage());
      return;
    }
    printAll(out, timelines);
    if (withExcerpt) {
      try {
        new Excerpt(history, verdict, first, subjects.getOrDefault(first, Set.of()))
            .print(out, events);
      } catch (IOException | UnreadableHistoryException e) {
        out.printf("%nThe compressed history is missing: %s%n", e.getMessage());
      }
    }
  }

  private List<Violation> of(Rule rule) {
    return verdict.violations().stream().filter(found -> found.rule() == rule).toList();
  }

  private void printAll(PrintWriter out, Map<Violation, Timeline> timelines) {
    for (Rule rule :
        verdict.rules().keySet().stream()
            .sorted(Comparator.comparing(Rule::isTimeBound))
            .toList()) {
      List<Violation> shown = of(rule).stream().limit(SHOWN_PER_RULE).toList();
      for (Violation violation : shown) {
        printOne(out, violation);
        Timeline timeline = timelines.get(violation);
        if (timeline != null) {
          timeline.print(out);
        }
      }
      long more = Objects.requireNonNull(verdict.rules().get(rule)).broken() - shown.size();
      if (more > 0) {
        out.printf(Locale.ROOT, "%nand %,d more violations of %s%n", more, rule);
      }
    }
    if (!timelines.isEmpty() && verdict.violations().size() > TIMELINES) {
      out.printf("%nOnly %s violations are printed with the events around them.%n", TIMELINES);
    }
  }

  private static void printOne(PrintWriter out, Violation violation) {
    out.println();
    out.printf(
        "%s%s at %s: %s%n",
        violation.rule(),
        violation.lease().isEmpty() ? "" : " " + violation.lease(),
        CallText.seconds(violation.at()),
        violation.what());
    out.println("  (" + violation.rule().promise() + ")");
    for (Evidence evidence : violation.evidence()) {
      out.printf("  %-18s %s%n", evidence.role(), evidence.text());
    }
  }
}
