package io.leasehold.harness.neighbours;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The loads that one member receives at the same time, written as {@code leader poll:crowd
 * get-leases:loop}. Immutable.
 */
public final class Round {

  private static final List<LoadPattern> PATTERNS = List.of(LoadPattern.values());

  private final boolean onLeader;
  private final List<Load> loads;

  record Load(Call call, LoadPattern pattern) {
    @Override
    public String toString() {
      return call.word() + ":" + pattern.word();
    }
  }

  private Round(boolean onLeader, List<Load> loads) {
    this.onLeader = onLeader;
    this.loads = List.copyOf(loads);
  }

  /**
   * Returns two fixed rounds in which many clients poll or list, and then rounds that have every
   * request once. The four seeds from a multiple of four on give each request every habit.
   */
  public static List<Round> generate(long seed) {
    List<Round> rounds = new ArrayList<>();
    rounds.add(parse("follower poll:crowd poll:crowd"));
    rounds.add(parse("leader get-leases:crowd"));
    List<Call> calls = new ArrayList<>(Calls.ALL);
    Random random = new Random(Math.floorDiv(seed, PATTERNS.size()));
    Collections.shuffle(calls, random);
    for (int first = 0; first < calls.size(); first += PATTERNS.size()) {
      List<Load> loads = new ArrayList<>();
      for (int i = first; i < Math.min(calls.size(), first + PATTERNS.size()); i++) {
        loads.add(new Load(calls.get(i), PATTERNS.get(Math.floorMod(seed + i, PATTERNS.size()))));
      }
      rounds.add(new Round(random.nextBoolean(), loads));
    }
    return rounds;
  }

  /**
   * Reads the text of {@link #toString}.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static Round parse(String text) {
    String[] words = text.strip().split("\\s+", -1);
    if (words.length < 2 || !List.of("leader", "follower").contains(words[0])) {
      throw new IllegalArgumentException(
          "malformed round '%s'; write leader or follower, then each REQUEST:HABIT"
              .formatted(text));
    }
    return new Round(
        words[0].equals("leader"), Arrays.stream(words).skip(1).map(Round::load).toList());
  }

  private static Load load(String text) {
    for (LoadPattern pattern : PATTERNS) {
      if (text.endsWith(":" + pattern.word())) {
        return new Load(Calls.of(text.substring(0, text.lastIndexOf(':'))), pattern);
      }
    }
    throw new IllegalArgumentException(
        "no habit in '%s'; append a colon and one of %s"
            .formatted(text, PATTERNS.stream().map(LoadPattern::word).toList()));
  }

  boolean onLeader() {
    return onLeader;
  }

  List<Load> loads() {
    return loads;
  }

  @Override
  public String toString() {
    return Stream.concat(
            Stream.of(onLeader ? "leader" : "follower"), loads.stream().map(Load::toString))
        .collect(Collectors.joining(" "));
  }
}
