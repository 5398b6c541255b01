package io.leasehold.group;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What all starts of a group share.
 *
 * @param readers null to read the source on the calling thread, as virtual time needs
 * @param worker returns a builder with the group's options
 * @param job returns a builder with the group's options, for a key
 * @param withTask builds a key's job, whose task gets the latest item
 */
record GroupPlan<T>(
    LeaseProvider provider,
    LeaseSettings settings,
    GroupNames names,
    int partitions,
    Callable<? extends Iterable<? extends T>> source,
    Function<? super T, String> key,
    Function<? super T, Schedule> schedule,
    Duration refreshInterval,
    InstantSource clock,
    Supplier<TimerUse> timers,
    RandomGenerator random,
    ThreadContext context,
    @Nullable ThreadFactory readers,
    boolean stopsAtExit,
    Supplier<Partitions.Builder> worker,
    Function<String, Singleton.Builder> job,
    BiFunction<Singleton.Builder, Supplier<T>, Singleton> withTask) {}
