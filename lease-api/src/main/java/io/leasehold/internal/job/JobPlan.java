package io.leasehold.internal.job;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * When and for how long a scheduled singleton runs.
 *
 * @param timer the builder's; null for the default
 */
public record JobPlan(
    Schedule schedule,
    JobRules rules,
    InstantSource clock,
    @Nullable Timer timer,
    RandomGenerator random,
    @Nullable Duration timeout,
    TickLog log) {}
