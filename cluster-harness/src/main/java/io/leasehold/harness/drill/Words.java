package io.leasehold.harness.drill;

import java.util.List;
import java.util.Locale;

/** Spells enum constants in a sequence's text. */
final class Words {

  private Words() {}

  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static <E extends Enum<E>> E parse(String what, String word, List<E> choices) {
    return choices.stream()
        .filter(choice -> of(choice).equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown %s '%s'; expected one of %s"
                    .formatted(what, word, choices.stream().map(Words::of).toList())));
  }
}
