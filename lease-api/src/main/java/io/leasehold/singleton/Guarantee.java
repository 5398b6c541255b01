package io.leasehold.singleton;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** How often a job's tick runs, which decides how long the tick stays open. */
enum Guarantee {
  AT_MOST_ONCE(2, Duration.ofHours(1)),
  AT_LEAST_ONCE(1, Duration.ofHours(21));

  private final int gapDivisor;
  private final Duration latenessMax;

  Guarantee(int gapDivisor, Duration latenessMax) {
    this.gapDivisor = gapDivisor;
    this.latenessMax = latenessMax;
  }

  /** Keeps a tick within the 24 h of its claim, however long the gap is. */
  Duration latenessMax() {
    return latenessMax;
  }

  /** Returns how long a tick stays open, given the gap to the next tick. */
  Duration latenessFor(Duration gap) {
    return Collections.min(List.of(gap.dividedBy(gapDivisor), latenessMax));
  }
}
