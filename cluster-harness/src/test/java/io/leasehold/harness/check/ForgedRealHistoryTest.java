package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.Forgeries.Forgery;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointCall;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryReader;
import io.leasehold.harness.check.history.Recipe;
import io.leasehold.harness.check.history.SteadyLeases;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * The checker notices nearly all violations that are forged, one at a time, into the history of a
 * real run with faults. {@code -Dhistory=FILE} tries another history, and {@code -Dforgeries=N}
 * more places.
 */
final class ForgedRealHistoryTest {

  private static final int PLACES = Integer.getInteger("forgeries", 10);
  private static final long SEED = 1;

  private record Kind(String name, Stream<Forgery> places, Set<Rule> rules) {

    Kind(String name, Stream<Forgery> places, Rule... rules) {
      this(name, places, Set.of(rules));
    }
  }

  @TestFactory
  Stream<DynamicTest> nearlyAllForgeriesAreNoticed() throws Exception {
    List<HistoryEvent> events = new ArrayList<>();
    HistoryHeader header = HistoryReader.read(file(3), events::add);
    assertThat(HistoryChecker.check(header, events).verdict().violations())
        .noneMatch(violation -> !violation.rule().isTimeBound());
    History history = HistoryIndex.of(header, events);
    Forgeries forge = new Forgeries(history);
    // Most events are the tasks', and the rules for calls do not read them.
    List<HistoryEvent> withoutTasks = events.stream().filter(it -> !(it instanceof Task)).toList();
    List<HistoryEvent> tasks = events.stream().filter(Task.class::isInstance).toList();
    return Stream.concat(
        ofCalls(forge).map(kind -> test(kind, header, withoutTasks)),
        ofTasks(forge, history).map(kind -> test(kind, header, tasks)));
  }

  @TestFactory
  Stream<DynamicTest> nearlyAllForgedCheckpointsAreNoticed() throws Exception {
    List<HistoryEvent> events = new ArrayList<>();
    HistoryHeader header = HistoryReader.read(file(4), events::add);
    events.removeIf(event -> !(event instanceof CheckpointCall));
    Forgeries forge = new Forgeries(HistoryIndex.of(header, events));
    return Stream.of(
            new Kind("an acknowledged save is lost", forge.lostSave(), Rule.S27),
            new Kind("a former holder's save is accepted", forge.formerHoldersSave(), Rule.S27))
        .map(kind -> test(kind, header, events));
  }

  private Path file(int format) throws URISyntaxException {
    String other = System.getProperty("history");
    return other != null ? Path.of(other) : Histories.recorded("history-" + format);
  }

  private static Stream<Kind> ofCalls(Forgeries forge) {
    return Stream.of(
        new Kind("two holders", forge.twoHolders(), Rule.S1),
        new Kind("a reused token", forge.reusedToken(), Rule.S3),
        new Kind("an early expiry", forge.earlyExpiry(), Rule.S5),
        new Kind("a repeated onLost", forge.repeatedLoss(), Rule.S6),
        new Kind("alive after the release", forge.aliveAfterRelease(), Rule.S7),
        new Kind(
            "a free, contended lease is refused",
            forge.rejectionOfAFreeLease(lease -> !SteadyLeases.includes(lease)),
            Rule.S8,
            Rule.S9),
        new Kind(
            "a free, private lease is refused",
            forge.rejectionOfAFreeLease(SteadyLeases::includes),
            Rule.S8,
            Rule.S9),
        new Kind("a failed call has a grant", forge.failureWithAGrant(), Rule.S10),
        new Kind("a replica diverges", forge.divergedReplica(), Rule.S11),
        new Kind("no onLost", forge.missingLoss(), Rule.S13, Rule.L10),
        new Kind("a stale write is accepted", forge.staleWrite(), Rule.S17),
        new Kind("a wait ends early", forge.shortWait(), Rule.S23),
        new Kind("a stale read", forge.staleRead(), Rule.S24),
        new Kind("a revoked holder keeps its lease", forge.ignoredRevocation(), Rule.S25));
  }

  private static Stream<Kind> ofTasks(Forgeries forge, History history) {
    return Stream.of(
        new Kind("two singleton tasks", forge.overlappingTasks(history.tasks()), Rule.S18),
        overlap(forge, history, Recipe.PARTITION, Rule.S19),
        overlap(forge, history, Recipe.PERMIT, Rule.S20),
        overlap(forge, history, Recipe.WRITER, Rule.S21),
        overlap(forge, history, Recipe.SCOPE, Rule.S22));
  }

  private static Kind overlap(Forgeries forge, History history, Recipe recipe, Rule rule) {
    return new Kind(
        "two holders of a " + recipe.word(),
        forge.overlappingTasks(history.grantsOf(recipe)),
        rule);
  }

  private static DynamicTest test(Kind kind, HistoryHeader header, List<HistoryEvent> events) {
    return DynamicTest.dynamicTest(
        kind.name(),
        () -> {
          assertThat(isNoticed(kind, header, events)).as("without a forgery").isFalse();
          List<Forgery> places = new ArrayList<>(kind.places().toList());
          Collections.shuffle(places, new Random(SEED));
          List<Forgery> tried = places.subList(0, Math.min(PLACES, places.size()));

          List<Forgery> missed =
              tried.stream().filter(it -> !isNoticed(kind, header, it.applyTo(events))).toList();

          System.out.printf(
              "%s: %s of %s noticed%n", kind.name(), tried.size() - missed.size(), tried.size());
          assertThat(tried).hasSizeGreaterThanOrEqualTo(5);
          assertThat(missed).map(Forgery::added).hasSizeLessThanOrEqualTo(tried.size() / 10);
        });
  }

  private static boolean isNoticed(Kind kind, HistoryHeader header, List<HistoryEvent> events) {
    return HistoryChecker.check(header, events).verdict().violations().stream()
        .anyMatch(violation -> kind.rules().contains(violation.rule()));
  }
}
