package io.leasehold.singleton;

import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The schedule of {@link Singleton.Builder#every(Duration)}. */
record PeriodSchedule(Ticks ticks, Guarantee guarantee) implements Schedule {

  @Override
  public Tick current(Instant now) {
    long number = ticks.at(now.minus(guarantee.latenessFor(ticks.period()))) + 1;
    return new Tick(ticks.timeOf(number), ticks.timeOf(number + 1), guarantee);
  }

  @Override
  public Tick find(Instant time) {
    return current(time);
  }

  @Override
  public Tick tickOfClaim(long number) {
    return current(ticks.timeOf(number));
  }

  @Override
  public Optional<Instant> nextAfter(Instant now) {
    return current(now).nextAfter(now);
  }

  @Override
  public String claimName(Tick tick) {
    return ticks.claimName(ticks.at(tick.time()));
  }

  @Override
  public Duration claimDuration(Tick tick, Instant now) {
    return ticks.claimDuration(ticks.at(tick.time()), now);
  }

  @Override
  public boolean explainsClaim(long number, Duration duration, Instant earliest, Instant latest) {
    return number >= ticks.at(earliest) - 1
        && number <= ticks.at(latest)
        // In whole seconds, because the store may round a duration.
        && duration.toSeconds()
            <= ticks.claimDuration(number, ticks.timeOf(number)).toSeconds() + 1;
  }
}
