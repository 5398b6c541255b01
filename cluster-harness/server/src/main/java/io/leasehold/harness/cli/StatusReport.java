package io.leasehold.harness.cli;

import java.util.List;

/** The output of {@code status}. */
interface StatusReport {
  boolean serves();

  /** Returns the objects that {@code --json} prints, one per line. */
  List<?> json();

  String text(Colors colors);
}
