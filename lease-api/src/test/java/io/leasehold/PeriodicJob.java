package io.leasehold;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A scheduled job, in types that all releases share. */
public interface PeriodicJob {

  Duration PERIOD = Duration.ofMinutes(1);
  Duration OFFSET = Duration.ofSeconds(5);

  /** Starts an instance that reports the time of each tick, and returns its graceful shutdown. */
  Runnable start(
      LeaseProvider leases,
      LeaseSettings settings,
      Timer timer,
      InstantSource clock,
      RandomGenerator random,
      Consumer<Instant> onTick);
}
