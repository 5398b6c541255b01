package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a check has shown, and what it has not. The exit code, the last lines of the text and the
 * report's badge all come from here.
 *
 * @param unsafe the violated rules of safety
 * @param late the exceeded time bounds
 * @param safetyOnly whether the exceeded time bounds do not count
 * @param gaps the parts of the run that were not checked
 * @param unexercised the rules without a single check
 */
record Conclusion(
    List<String> unsafe,
    List<String> late,
    boolean safetyOnly,
    List<Gap> gaps,
    List<String> unexercised) {

  /**
   * A part of a run that was not checked.
   *
   * @param part its name, in a few words
   * @param detail the reason and any remedy
   */
  record Gap(String part, String detail) {}

  /**
   * @param abandoned the searches that the checker gave up
   * @param otherBounds the exceeded time bounds that the history does not record
   */
  static Conclusion of(
      History history,
      Verdict verdict,
      List<String> abandoned,
      List<String> otherBounds,
      boolean safetyOnly) {
    return new Conclusion(
        names(verdict, Verdict.Score::isBroken, rule -> !rule.isTimeBound()),
        Stream.concat(
                names(verdict, Verdict.Score::isBroken, Rule::isTimeBound).stream(),
                otherBounds.stream())
            .toList(),
        safetyOnly,
        gaps(history, abandoned),
        names(verdict, score -> !score.isExercised(), _ -> true));
  }

  private static List<String> names(
      Verdict verdict, Predicate<Verdict.Score> score, Predicate<Rule> kind) {
    return verdict.rules().entrySet().stream()
        .filter(rule -> kind.test(rule.getKey()) && score.test(rule.getValue()))
        .map(rule -> rule.getKey().name())
        .toList();
  }

  private static List<Gap> gaps(History history, List<String> abandoned) {
    Map<String, String> notes = history.header().notes();
    List<Gap> gaps = new ArrayList<>();
    if (!history.hasEnd()) {
      gaps.add(
          new Gap(
              "the end of the run",
              "the history stops at %s without its end: the run was interrupted, or the file is"
                      .formatted(CallText.seconds(history.endedAt()))
                  + " truncated"));
    }
    if (notes.containsKey(HistoryReader.BLOCKS_NOTE)) {
      gaps.add(
          new Gap(
              "the file's other histories",
              "only the first of the file's %s compressed histories was checked; save another in a"
                      .formatted(notes.get(HistoryReader.BLOCKS_NOTE))
                  + " file of its own to check it"));
    }
    if (notes.containsKey(Excerpt.CONTENT_NOTE)) {
      gaps.add(
          new Gap(
              "the run outside this excerpt",
              "this verdict covers only an excerpt: " + notes.get(Excerpt.CONTENT_NOTE)));
    }
    abandoned.forEach(search -> gaps.add(new Gap("some calls", search)));
    return List.copyOf(gaps);
  }

  /** Whether the command exits 0. */
  boolean passes() {
    return unsafe.isEmpty() && (safetyOnly || late.isEmpty());
  }

  /** Whether the whole run was checked, and nothing was found. */
  boolean isClean() {
    return unsafe.isEmpty() && late.isEmpty() && gaps.isEmpty() && hasChecks();
  }

  /** Returns the result in a few words. */
  String headline() {
    if (!passes()) {
      return "FAILED: " + String.join(", ", Stream.concat(unsafe.stream(), late.stream()).toList());
    }
    if (!gaps.isEmpty()) {
      return (late.isEmpty() ? "no rule" : "no rule of safety")
          + " was found violated, but the check is incomplete";
    }
    if (!hasChecks()) {
      return "no rule was exercised";
    }
    return late.isEmpty() ? "all checks passed" : "no rule of safety was violated";
  }

  /** Returns which kinds of rule were violated, in one line for each kind. */
  List<String> findings() {
    String bounds = String.join(", ", late);
    if (!unsafe.isEmpty()) {
      String violated = "a rule of safety was violated: " + String.join(", ", unsafe);
      return late.isEmpty()
          ? List.of(violated)
          : List.of(violated, "a time bound was also exceeded: " + bounds);
    }
    return late.isEmpty()
        ? List.of()
        : List.of(
            "only a time bound was exceeded, which a slow machine can cause: "
                + bounds
                + (safetyOnly ? " (does not count with --safety-only)" : ""));
  }

  private boolean hasChecks() {
    return unexercised.size() < Rule.values().length;
  }
}
