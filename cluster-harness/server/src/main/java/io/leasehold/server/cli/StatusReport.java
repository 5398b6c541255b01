package io.leasehold.server.cli;

import java.util.List;
import java.util.OptionalInt;

/** The output of {@code status}. */
interface StatusReport {
  boolean serves();

  /** Returns how many more voters can fail: -1 without a quorum, and empty if unknown. */
  OptionalInt failureTolerance();

  /** Returns the objects that {@code --json} prints, one per line. */
  List<?> json();

  String text(Colors colors);
}
