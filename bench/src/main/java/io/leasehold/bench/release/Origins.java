package io.leasehold.bench.release;

import java.util.Collection;
import java.util.List;

/**
 * The commits and machines of one page's figures. Those of the first have no mark, and each other
 * has a letter.
 */
record Origins(List<String> names) {

  static Origins of(Collection<Result> results) {
    return new Origins(results.stream().map(Result::origin).distinct().toList());
  }

  /** Returns the text that follows a figure of this result. */
  String mark(Result result) {
    int index = names.indexOf(result.origin());
    return index == 0 ? "" : "<sup>" + letter(index) + "</sup>";
  }

  /** Completes the sentence "The figures are from", without its full stop. */
  String legend() {
    StringBuilder text = new StringBuilder(names.getFirst());
    for (int i = 1; i < names.size(); i++) {
      text.append(i == 1 ? ", except those" : ", and those")
          .append(" marked <sup>%s</sup> (%s)".formatted(letter(i), names.get(i)));
    }
    return text.toString();
  }

  private static char letter(int index) {
    return (char) ('a' + index - 1);
  }
}
