package io.leasehold.harness.check;

import io.leasehold.harness.check.Selection.Scope;
import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.history.HistoryBlock;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.Recipe;
import io.leasehold.harness.check.history.UnreadableHistoryException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Prints a part of a history that is small enough for a log and reproduces one violation. It tries
 * the whole history of the leases involved, then that of the run, then ever shorter periods, and
 * checks each. The header of an excerpt lists the rules that it violates only because events are
 * missing; these do not apply to it.
 */
final class Excerpt {

  /** Leaves room for the last lines in the 256 KiB of output that a failed test prints. */
  static final int KIB_MAX = 192;

  /** Key of the note that describes what an excerpt contains. */
  static final String CONTENT_NOTE = "excerpt";

  private static final String IGNORED_NOTE = "rules that do not apply";
  private static final List<Long> MARGIN_SECONDS = List.of(120L, 60L, 30L, 15L, 6L, 2L);
  private static final Scope EVERYTHING = new Scope("all leases", _ -> true);

  private final History history;
  private final Verdict verdict;
  private final Violation violation;
  private final List<Selection> selections = new ArrayList<>();

  Excerpt(History history, Verdict verdict, Violation violation, Set<String> subjects) {
    this.history = history;
    this.verdict = verdict;
    this.violation = violation;
    Scope involved = scope(violation.rule(), subjects);
    List<Scope> scopes =
        involved.equals(EVERYTHING) ? List.of(EVERYTHING) : List.of(involved, EVERYTHING);
    scopes.forEach(scope -> selections.add(new Selection(history, scope, 0, Call.NEVER)));
    long first = instants().min().orElseThrow();
    long last = instants().max().orElseThrow();
    for (Scope scope : scopes) {
      for (long seconds : MARGIN_SECONDS) {
        long margin = seconds * 1_000_000_000L;
        if (first - margin > 0 || last + margin < history.endedAt()) {
          selections.add(new Selection(history, scope, first - margin, last + margin));
        }
      }
    }
  }

  /**
   * A rule that demands progress is also violated by a history without events. Its excerpt must
   * therefore have all events that could show the progress, whatever its evidence cites.
   */
  private static Scope scope(Rule rule, Set<String> subjects) {
    return switch (rule) {
      case L3, L6 ->
          new Scope(
              "all leases except the recipes'",
              name -> !name.startsWith(Recipe.PREFIX) && !name.equals(Subjects.DIGESTS));
      case L4, L5 -> new Scope("the recipes", name -> name.startsWith(Recipe.PREFIX));
      case L9 -> new Scope("the faults", _ -> false);
      default ->
          subjects.isEmpty()
              ? EVERYTHING
              : new Scope(String.join(", ", subjects), subjects::contains);
    };
  }

  /** The instants that a period must include. These rules look at all time after the faults. */
  private LongStream instants() {
    boolean aboutTheEnd = Set.of(Rule.L3, Rule.L4, Rule.L5, Rule.L6).contains(violation.rule());
    return LongStream.concat(
            LongStream.of(violation.at(), aboutTheEnd ? history.faultsOverAt() : violation.at()),
            violation.evidence().stream()
                .flatMapToLong(evidence -> LongStream.of(evidence.from(), evidence.to()))
                .filter(instant -> instant > 0 && instant != Call.NEVER))
        .map(instant -> Math.min(instant, history.endedAt()));
  }

  void print(PrintWriter out, EventSource source) throws IOException, UnreadableHistoryException {
    source.forEach(event -> selections.forEach(selection -> selection.add(event)));
    List<String> fallback = List.of();
    for (Selection selection : selections) {
      Optional<List<HistoryEvent>> events = selection.events();
      if (events.isEmpty()) {
        continue;
      }
      Verdict part = HistoryChecker.check(history.header(), events.get()).verdict();
      Set<Rule> ignored = falseAlarms(part);
      List<String> block = HistoryBlock.lines(header(selection, ignored), events.get());
      if (block.stream().mapToLong(line -> line.length() + 1L).sum() > KIB_MAX * 1024L) {
        continue;
      }
      if (!ignored.contains(violation.rule()) && contains(part, violation)) {
        introduced(selection, "reproduces", block).forEach(out::println);
        return;
      }
      if (fallback.isEmpty()) {
        fallback = introduced(selection, "does NOT reproduce", block);
      }
    }
    fallback.forEach(out::println);
    out.printf(
        "%nNo part of the history within %s KiB reproduces %s: keep the history file.%n",
        KIB_MAX, name());
  }

  private List<String> introduced(Selection selection, String result, List<String> block) {
    List<String> lines = new ArrayList<>();
    lines.add("");
    lines.add(
        "This compressed history %s %s. It has %s."
            .formatted(result, name(), selection.description()));
    lines.add("Save the block or this whole output in a file, and run: check FILE");
    lines.addAll(block);
    return lines;
  }

  private String name() {
    return violation.rule() + " at " + CallText.seconds(violation.at());
  }

  /** Returns the rules of which a part has a violation that the whole history does not have. */
  private Set<Rule> falseAlarms(Verdict part) {
    Set<Rule> rules = EnumSet.noneOf(Rule.class);
    for (Violation found : part.violations()) {
      Rule rule = found.rule();
      long kept = verdict.violations().stream().filter(known -> known.rule() == rule).count();
      long all = broken(verdict, rule);
      // A verdict keeps only some of many violations; then only their numbers can be compared.
      if (kept == all ? !contains(verdict, found) : broken(part, rule) > all) {
        rules.add(rule);
      }
    }
    return rules;
  }

  private static long broken(Verdict verdict, Rule rule) {
    return Objects.requireNonNull(verdict.rules().get(rule)).broken();
  }

  /** The text of a lease's violation may cite another lease, so it can differ in a part. */
  private static boolean contains(Verdict verdict, Violation wanted) {
    return verdict.violations().stream()
        .anyMatch(found ->
            found.rule() == wanted.rule()
                && found.at() == wanted.at()
                && found.lease().equals(wanted.lease())
                && (!wanted.lease().isEmpty() || found.what().equals(wanted.what())));
  }

  private HistoryHeader header(Selection selection, Set<Rule> ignored) {
    HistoryHeader header =
        HistoryBlock.withNote(
            history.header(), CONTENT_NOTE, selection.description() + ", saved for " + name());
    return ignored.isEmpty()
        ? header
        : HistoryBlock.withNote(
            header,
            IGNORED_NOTE,
            ignored.stream().map(Rule::name).collect(Collectors.joining(",")));
  }

  /** Whether a rule applies to a history, which it always does unless that is an excerpt. */
  static boolean applies(Rule rule, HistoryHeader header) {
    return !List.of(header.notes().getOrDefault(IGNORED_NOTE, "").split(",", -1))
        .contains(rule.name());
  }

  /** Returns a verdict without the results of the rules that do not apply to its history. */
  static Verdict restrict(Verdict verdict, HistoryHeader header) {
    Map<Rule, Score> rules = new EnumMap<>(verdict.rules());
    rules.replaceAll((rule, score) -> applies(rule, header) ? score : new Score(0, 0));
    return new Verdict(
        rules,
        verdict.violations().stream().filter(found -> applies(found.rule(), header)).toList(),
        verdict.totals());
  }
}
