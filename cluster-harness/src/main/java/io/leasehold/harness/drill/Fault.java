package io.leasehold.harness.drill;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A fault during a step, written as {@code crash=n2@40}.
 *
 * @param victim a member's name, or {@link #LEADER}
 * @param delayMillis the time from the step's main action to the fault
 */
record Fault(Type type, String victim, int delayMillis) {

  static final String LEADER = "leader";

  private static final Pattern FORM = Pattern.compile("([a-z-]+)=(\\w+)@(\\d{1,4})");

  enum Type {
    CRASH,
    READ_ERROR,
    WRITE_ERROR
  }

  static Fault parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "invalid fault '%s'; write TYPE=MEMBER@MILLIS, such as crash=n2@40".formatted(text));
    }
    return new Fault(
        Words.parse("fault", parts.group(1), List.of(Type.values())),
        parts.group(2),
        Integer.parseInt(parts.group(3)));
  }

  @Override
  public String toString() {
    return Words.of(type) + "=" + victim + "@" + delayMillis;
  }
}
