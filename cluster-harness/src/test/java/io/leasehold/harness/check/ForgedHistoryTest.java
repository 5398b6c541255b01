package io.leasehold.harness.check;

import static io.leasehold.harness.check.Histories.losses;
import static io.leasehold.harness.check.Histories.rules;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Operation;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checker detects one forged event in a valid history and reports the operations involved. */
@SuppressWarnings("ReferenceEquality") // Equal events can occur twice in a history.
class ForgedHistoryTest {

  private static final int SECONDS = 40;

  /** The two events of a granted acquire. */
  private record Grant(Invoke invoke, Return end) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void findsAGrantThatOverlapsAnother(long seed) {
    List<HistoryEvent> events = SimulatedRun.events(seed, SECONDS, 2);
    List<Grant> grants = grants(events);
    Grant older = one(seed, grants.subList(0, grants.size() - 20));
    Grant newer =
        grants.stream()
            .filter(grant -> grant.end().token() > older.end().token())
            .filter(
                grant -> grant.invoke().handle().lease().equals(older.invoke().handle().lease()))
            .filter(grant -> !grant.invoke().handle().equals(older.invoke().handle()))
            .findFirst()
            .orElseThrow();
    long at = older.end().at() + 5_000_000;

    Invoke call = newer.invoke();
    HistoryEvent early =
        Invoke.acquire(at, call.call(), call.handle(), call.ttlNanos(), call.waitNanos());
    HistoryEvent granted = Return.granted(at + 1_000, call.call(), newer.end().token());

    Judgement judgement = check(seed, replace(replace(events, call, early), newer.end(), granted));

    assertThat(rules(judgement)).contains(Rule.S1);
    assertThat(reports(judgement, Rule.S1))
        .anyMatch(text ->
            text.contains("token " + older.end().token())
                && text.contains("token " + newer.end().token()));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void findsALoweredToken(long seed) {
    List<HistoryEvent> events = SimulatedRun.events(seed, SECONDS, 2);
    List<Grant> grants = grants(events);
    Grant lowered = one(seed, grants.subList(20, grants.size()));
    long token = lowered.end().token();

    for (long forged : new long[] {token - 1, token - 2, 3}) {
      List<HistoryEvent> inResponse =
          replace(
              events,
              lowered.end(),
              Return.granted(lowered.end().at(), lowered.end().call(), forged));
      List<HistoryEvent> everywhere =
          inResponse.stream().map(event -> lower(event, token, forged)).toList();

      assertThat(reports(check(seed, inResponse), null))
          .anyMatch(text -> mentionsToken(text, forged));
      assertThat(reports(check(seed, everywhere), null))
          .anyMatch(text -> mentionsToken(text, forged));
    }
  }

  private static HistoryEvent lower(HistoryEvent event, long token, long forged) {
    if (event instanceof Sample sample && sample.token() == token) {
      return Sample.of(sample.handle(), forged, sample.alive(), sample.before(), sample.after());
    }
    return event instanceof Lost lost && lost.token() == token
        ? Lost.of(lost.handle(), lost.at(), forged, lost.reason())
        : event;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void findsEveryDuplicateLoss(long seed) {
    List<HistoryEvent> events = SimulatedRun.events(seed, SECONDS, 2);

    for (Lost lost : losses(events)) {
      Judgement judgement = check(seed, Histories.reportAgain(events, lost));

      assertThat(rules(judgement)).containsOnly(Rule.S6);
      assertThat(reports(judgement, Rule.S6)).anyMatch(text -> mentionsToken(text, lost.token()));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void findsEveryRemovedLoss(long seed) {
    List<HistoryEvent> events = SimulatedRun.events(seed, SECONDS, 2);

    for (Lost lost : losses(events)) {
      if (!outlivesCallbackLimit(events, lost)) {
        continue;
      }
      Judgement judgement = check(seed, events.stream().filter(event -> event != lost).toList());

      assertThat(rules(judgement)).as("%s", lost).containsAnyOf(Rule.S13, Rule.L10);
      assertThat(reports(judgement, null)).anyMatch(text -> mentionsToken(text, lost.token()));
    }
  }

  /** Whether the process outlived the loss by the callback time limit. */
  private static boolean outlivesCallbackLimit(List<HistoryEvent> events, Lost lost) {
    long until = lost.at() + 1_100_000_000L;
    return until < SECONDS * 1_000_000_000L
        && events.stream()
            .filter(Life.class::isInstance)
            .map(Life.class::cast)
            .noneMatch(life ->
                life.step() == Life.Step.KILL
                    && life.node().equals(lost.handle().node())
                    && life.run() == lost.handle().run()
                    && life.at() < until);
  }

  private static boolean mentionsToken(String text, long token) {
    return text.matches("(?s).*\\btokens? " + token + "\\b.*");
  }

  private static Judgement check(long seed, List<HistoryEvent> events) {
    return HistoryChecker.check(SimulatedRun.header(seed), events);
  }

  /** Returns the message and evidence of each violation of a rule, or of all rules if null. */
  private static List<String> reports(Judgement judgement, @Nullable Rule rule) {
    return judgement.verdict().violations().stream()
        .filter(violation -> rule == null || violation.rule() == rule)
        .map(violation -> violation.what() + "\n" + violation.evidence())
        .toList();
  }

  private static List<HistoryEvent> replace(
      List<HistoryEvent> events, HistoryEvent original, HistoryEvent forged) {
    return events.stream().map(event -> event == original ? forged : event).toList();
  }

  private static Grant one(long seed, List<Grant> grants) {
    return grants.get(new Random(seed).nextInt(grants.size()));
  }

  /** Grants that were held for at least 20 ms and then released, in the order of their tokens. */
  private static List<Grant> grants(List<HistoryEvent> events) {
    Map<Long, Invoke> invocations = new HashMap<>();
    Map<Handle, Grant> held = new HashMap<>();
    List<Grant> grants = new ArrayList<>();
    for (HistoryEvent event : events) {
      if (event instanceof Invoke invoke) {
        invocations.put(invoke.call(), invoke);
        Grant grant = held.remove(invoke.handle());
        if (invoke.op() == Operation.RELEASE
            && grant != null
            && invoke.at() - grant.end().at() > 20_000_000) {
          grants.add(grant);
        }
      } else if (event instanceof Return end && end.token() != 0) {
        Invoke invoke = requireNonNull(invocations.get(end.call()));
        held.put(invoke.handle(), new Grant(invoke, end));
      }
    }
    grants.sort((one, other) -> Long.compare(one.end().token(), other.end().token()));
    return grants;
  }
}
