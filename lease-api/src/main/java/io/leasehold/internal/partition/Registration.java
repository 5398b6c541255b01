package io.leasehold.internal.partition;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of a worker's lease. Its text is a stored format: version, count, cap, priority and the
 * user's value, separated by single spaces.
 */
public record Registration(int count, int cap, int priority, String value) {

  /** The version of this format, the {@link LeaseNames} and the {@code Assignment}. */
  static final int VERSION = 1;

  private static final Pattern TEXT =
      Pattern.compile(VERSION + " (\\d{1,5}) (\\d{1,5}) (-?\\d{1,10}) (.*)", Pattern.DOTALL);
  private static final Pattern SCHEME = Pattern.compile(VERSION + " (\\d{1,5})");

  /** Returns empty for another version, or for a lease that is not a worker's. */
  public static Optional<Registration> parse(String text) {
    Matcher fields = TEXT.matcher(text);
    try {
      return fields.matches()
          ? Optional.of(
              new Registration(
                  Integer.parseInt(fields.group(1)),
                  Integer.parseInt(fields.group(2)),
                  Integer.parseInt(fields.group(3)),
                  fields.group(4)))
          : Optional.empty();
    } catch (NumberFormatException priorityOutOfRange) {
      return Optional.empty();
    }
  }

  public Registration withCap(int newCap) {
    return new Registration(count, newCap, priority, value);
  }

  public String text() {
    return VERSION + " " + count + " " + cap + " " + priority + " " + value;
  }

  /**
   * Returns the version and partition count, as the value for this worker's partition leases. Those
   * leases repeat the two because they can outlive the registration.
   */
  public String scheme() {
    return VERSION + " " + count;
  }

  /** Returns the count in a {@link #scheme}; empty for another version or any other text. */
  static Optional<Integer> countInScheme(String text) {
    Matcher fields = SCHEME.matcher(text);
    return fields.matches() ? Optional.of(Integer.parseInt(fields.group(1))) : Optional.empty();
  }
}
