package io.leasehold.singleton;

import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** When and for how long a scheduled singleton runs. */
record JobPlan(
    Schedule schedule,
    Guarantee guarantee,
    InstantSource clock,
    TickClaims claims,
    @Nullable Duration timeout,
    TickLog log) {}
