package io.leasehold.internal.job;

import io.leasehold.internal.time.Ticks;
import java.time.Instant;
import java.util.Optional;

/** The schedule of {@code Singleton.Builder.every}. */
record PeriodSchedule(Ticks ticks) implements Schedule {

  @Override
  public Instant after(Instant time) {
    return ticks.timeOf(ticks.at(time) + 1);
  }

  @Override
  public long count(Instant from, Instant until, long limit) {
    return Math.max(0, ticks.at(until) - ticks.at(from));
  }

  @Override
  public Optional<Instant> nextAfter(Instant now) {
    return Optional.of(after(now));
  }
}
