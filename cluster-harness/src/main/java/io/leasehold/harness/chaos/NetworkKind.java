package io.leasehold.harness.chaos;

import java.util.Locale;

/** The networks that a run can simulate. */
enum NetworkKind {
  /** Fixed addresses and no delay. */
  LOCAL,
  /** See {@link PodTopology}. */
  PODS,
  /** See {@link RegionTopology}. */
  REGIONS;

  /** The name on the command line. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
