package io.leasehold.internal.text;

import java.util.List;
import java.util.StringJoiner;

/** Formats numbers as ranges, such as {@code 0-3, 7}. */
public final class Ranges {

  private static final int RANGES_MAX = 16;

  private Ranges() {}

  /** Returns the first 16 ranges of the ascending numbers, and how many numbers follow them. */
  public static String of(List<Integer> numbers) {
    StringJoiner text = new StringJoiner(", ");
    int next = 0;
    for (int ranges = 0; ranges < RANGES_MAX && next < numbers.size(); ranges++) {
      int first = numbers.get(next++);
      int last = first;
      while (next < numbers.size() && numbers.get(next) == last + 1) {
        last = numbers.get(next++);
      }
      text.add(first == last ? Integer.toString(first) : first + "-" + last);
    }
    return text + (next < numbers.size() ? " and " + (numbers.size() - next) + " more" : "");
  }
}
