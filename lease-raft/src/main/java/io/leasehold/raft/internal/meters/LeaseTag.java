package io.leasehold.raft.internal.meters;

import java.util.regex.Pattern;

/**
 * Chooses the {@code lease} tag. Recipes end some names with a random id, which would add meters
 * without bound. Those names are a stored format, and identify the recipe behind any decorator.
 */
final class LeaseTag {

  private static final String OF_READER = "(?<=/readers/)[0-9a-f]{16}";

  /** The request, an id that a long name truncates, and the suffix of a marker. */
  private static final String OF_TICKET = "(?<=/permits#|/writer#)s?[0-9a-f]*-?";

  /** The owner, which may be random too, and an id. */
  private static final String OF_WORKER = "(?<=/workers/|/failing/|/present/).+#[0-9a-f]{12}";

  private static final Pattern GENERATED =
      Pattern.compile(
          "(?:" + OF_READER + "|" + OF_TICKET + "|" + OF_WORKER + ")\\z", Pattern.DOTALL);

  private LeaseTag() {}

  /** Returns a lease's name without the part that a recipe has generated. */
  static String of(String lease) {
    return GENERATED.matcher(lease).replaceFirst("");
  }
}
